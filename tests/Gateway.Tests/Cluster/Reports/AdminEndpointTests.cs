using System.Net;
using Gateway.Cluster.Reports;
using Gateway.EtcdServer;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Reports;

public sealed class AdminEndpointTests
{
    private readonly HttpClient _client = new();
    private AdminEndpoint? _endpoint;
    private int _port;

    [OneTimeSetUp]
    public async Task ListenAsync()
    {
        // Another process may take the free port before it is used.
        while (_endpoint is null)
        {
            _port = FreePort.Find();
            try
            {
                _endpoint = await OpenAsync();
            }
            catch (StartException)
            {
                // The port was taken, so try another one.
            }
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _client.Dispose();
        await _endpoint!.DisposeAsync();
    }

    [TestCase("127.0.0.1", HttpStatusCode.OK)]
    [TestCase("LocalHost", HttpStatusCode.OK)]
    [TestCase("nas.example", HttpStatusCode.MisdirectedRequest)]
    [TestCase("10.0.0.1", HttpStatusCode.MisdirectedRequest)]
    [TestCase("localhost.example", HttpStatusCode.MisdirectedRequest)]
    public async Task A_foreign_host_name_is_refused(string host, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{_port}/");
        request.Headers.Host = host;
        using var response = await _client.SendAsync(request);
        Assert.That(response.StatusCode, Is.EqualTo(status));
    }

    [Test]
    public void A_port_in_use_is_a_clear_start_error() =>
        Assert.That(OpenAsync, Throws.TypeOf<StartException>().With.Message.Contains($"port {_port}"));

    private Task<AdminEndpoint> OpenAsync() => AdminEndpoint.ListenAsync(_port, _ => { }, _ => Task.CompletedTask, NullLoggerFactory.Instance);
}
