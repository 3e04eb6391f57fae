using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Gateway.Administration.Api.Transport;
using Gateway.Telemetry.Audit;
using Gateway.Tests.Administration.Api;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Telemetry.Audit;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SyslogShipperTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("nasgate-syslog").FullName;
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(2));

    private string Position => Path.Combine(_directory, "shipped");

    [Test]
    public async Task Records_arrive_in_frames_and_a_restart_goes_on_where_it_ended()
    {
        using var certificate = CertificateOf(1);
        using var store = new AuditStore(_directory, 1 << 30);
        foreach (var number in new[] { 1, 2 })
        {
            store.Append(AuditStoreTests.RecordOf(number) with { Path = "/line\nbreak ö" });
            store.Flush();
            await using var shipper = Ship(store, certificate);
            (await _server.AcceptSocketAsync(_limit.Token)).Dispose();
            await using var stream = await AcceptAsync(certificate);

            var length = new byte[4];
            await stream.ReadExactlyAsync(length, _limit.Token);
            var message = new byte[int.Parse(length)];
            await stream.ReadExactlyAsync(message, _limit.Token);
            Assert.That(
                Encoding.ASCII.GetString(message),
                Does.StartWith($"<110>1 2026-12-18T12:00:00.{number}00000Z gw nasgate - audit - {{\"number\":{number},").And.EndWith("/line\\nbreak \\u00F6\"}"));
            await ConfirmAsync(stream);
            await ApiFixture.UntilAsync(() => Task.FromResult(shipper.Problem is null));
        }
    }

    [Test]
    public async Task Records_that_a_server_has_not_read_before_it_died_come_again()
    {
        using var certificate = CertificateOf(1);
        using var store = new AuditStore(_directory, 1 << 30);
        await using var shipper = Ship(store, certificate);
        using (var hanging = await _server.AcceptSocketAsync(_limit.Token))
        {
            await using var stream = new SslStream(new NetworkStream(hanging));
            await stream.AuthenticateAsServerAsync(certificate);

            // Only now, because the handshake could read the first record along with its last message.
            store.Append(AuditStoreTests.RecordOf(1));
            store.Flush();

            // When the second record has come too, the connection has stayed open for a pause after the first.
            await ApiFixture.UntilAsync(() => Task.FromResult(hanging.Available > 0));
            var first = hanging.Available;
            store.Append(AuditStoreTests.RecordOf(2));
            store.Flush();
            await ApiFixture.UntilAsync(() => Task.FromResult(hanging.Available > first));
        }

        await using var next = await AcceptAsync(certificate);
        Assert.That(shipper.Problem, Is.Not.Null);
        Assert.That(await ConfirmAsync(next), Does.Contain("\"number\":1,").And.Contain("\"number\":2,"));
    }

    [Test]
    public async Task The_server_gets_the_client_certificate()
    {
        using X509Certificate2 server = CertificateOf(1), client = CertificateOf(2);
        using var store = new AuditStore(_directory, 1 << 30);
        using var key = client.GetECDsaPrivateKey()!;
        await using var shipper = Ship(store, server, client.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        await using var stream = new SslStream(
            new NetworkStream(await _server.AcceptSocketAsync(_limit.Token), ownsSocket: true), false, (_, shown, _, _) => client.Equals(shown));
        await stream.AuthenticateAsServerAsync(server, clientCertificateRequired: true, checkCertificateRevocation: false);
        Assert.That(stream.RemoteCertificate!.GetRawCertData(), Is.EqualTo(client.RawData));
    }

    [Test]
    public async Task A_server_of_another_authority_gets_nothing()
    {
        using X509Certificate2 trusted = CertificateOf(1), other = CertificateOf(2);
        using var store = new AuditStore(_directory, 1 << 30);
        await using var shipper = Ship(store, trusted);
        Task accepting = AcceptAsync(other);
        await ApiFixture.UntilAsync(() => Task.FromResult(shipper.Problem is not null));
        Assert.That(shipper.Problem, Does.Contain("certificate"));
        await accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void Dispose()
    {
        _server.Dispose();
        _limit.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private X509Certificate2 CertificateOf(byte secret) =>
        SelfMadeCertificate.Open(Path.Combine(_directory, $"{secret}.crt"), ControlDirectory.Secret(secret), TimeProvider.System.GetUtcNow(), Assert.Fail);

    private SyslogShipper Ship(AuditStore store, X509Certificate2 authority, string? certificate = null, string? key = null)
    {
        _server.Start();
        var target = new SyslogTarget($"{_server.LocalEndpoint}", authority.ExportCertificatePem(), certificate, key);
        return new(store, () => target, Position, TimeProvider.System, NullLogger.Instance);
    }

    /// <summary>Reads until the shipper closes, and closes too.</summary>
    private async Task<string> ConfirmAsync(SslStream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        var text = await reader.ReadToEndAsync(_limit.Token);
        await stream.ShutdownAsync();
        return text;
    }

    private async Task<SslStream> AcceptAsync(X509Certificate2 certificate)
    {
        var stream = new SslStream(new NetworkStream(await _server.AcceptSocketAsync(_limit.Token), ownsSocket: true));
        await stream.AuthenticateAsServerAsync(certificate);
        return stream;
    }
}
