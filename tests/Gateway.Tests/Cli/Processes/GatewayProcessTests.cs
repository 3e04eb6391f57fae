using System.Net;
using System.Net.Sockets;
using Gateway.Cli.Processes;
using Gateway.EtcdServer;
using Gateway.Network.Addresses;
using Gateway.Replication.Control.Etcd;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Cli.Processes;

/// <summary>A gateway process that cannot serve yet.</summary>
public sealed class GatewayProcessTests
{
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(30);

    private readonly HttpClient _client = new();
    private string _directory = "";
    private int _httpPort;

    [SetUp]
    public void MakeDirectory() => _directory = Directory.CreateTempSubdirectory("nasgate-process").FullName;

    [TearDown]
    public void RemoveDirectory() => Directory.Delete(_directory, recursive: true);

    [OneTimeTearDown]
    public void DisposeClient() => _client.Dispose();

    [Test]
    public async Task A_gateway_that_waits_for_etcd_is_live_and_not_ready()
    {
        // The system accepts connections, but nobody answers.
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var stop = new CancellationTokenSource();
        var (running, port) = await StartAsync((IPEndPoint)silent.LocalEndpoint, stop.Token);

        Assert.That(await StatusAsync(port, "/live"), Is.EqualTo(HttpStatusCode.OK));
        Assert.That(await StatusAsync(port, "/ready"), Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(await StatusAsync(port, "/ready/files"), Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(
            () => LocalStatus.GetAsync(Path.Combine(_directory, "secret"), _httpPort),
            Throws.TypeOf<OperationException>().With.Message.StartsWith("the gateway has not started yet"));
        Assert.That(running.IsCompleted, Is.False, "it still waits");
        await stop.CancelAsync();
        Assert.That(await running, Is.EqualTo(ExitCode.Success));
    }

    // The two ports open one after the other. Another process may take a free port before it is used.
    private async Task<(Task<int> Running, int Port)> StartAsync(IPEndPoint etcd, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(StartMax);
        while (true)
        {
            var port = FreePort.Find();
            var running = GatewayProcess.RunAsync(Options(etcd, port), stop);
            while (!running.IsCompleted)
            {
                if (await IsListeningAsync(port) && await IsListeningAsync(_httpPort)) return (running, port);
                await Task.Delay(20, timeout.Token);
            }

            try
            {
                await running;
            }
            catch (StartException error) when (error.Message.Contains($"{port}") || error.Message.Contains($"{_httpPort}"))
            {
                // The port was taken, so try another one.
            }
        }
    }

    private GatewayOptions Options(IPEndPoint etcd, int port) => new()
    {
        Process = new ProcessOptions
        {
            DataDirectory = Path.Combine(_directory, "data"),
            SecretFile = Path.Combine(_directory, "secret"),
            LogLevel = LogLevel.Information,
        },
        Listen = IPAddress.Loopback,
        NfsPort = FreePort.Find(),
        HttpPort = _httpPort = FreePort.Find(),
        Portmap = false,
        Id = "gw1",
        Replicas = 3,
        Nodes = [],
        Control = new ControlOptions { Etcd = new EtcdOptions { Endpoints = [new Uri($"http://{etcd}")] } },
        Addresses = new ServiceAddressOptions { ReadyPort = port },
        Exports = [],
    };

    private static async Task<bool> IsListeningAsync(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<HttpStatusCode> StatusAsync(int port, string path)
    {
        using var response = await _client.GetAsync(new Uri($"http://127.0.0.1:{port}{path}"));
        return response.StatusCode;
    }
}
