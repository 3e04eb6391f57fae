using System.Net.Sockets;
using Gateway.Kubernetes.Csi;
using Gateway.Kubernetes.Csi.Provisioning;
using Gateway.Replication.Links;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Kubernetes.Csi;

public sealed class CsiServerTests
{
    private const byte Settings = 4;
    private const byte Ping = 6;
    private const byte GoAway = 7;

    /// <summary>Kestrel looks at its time limits once a second. One that overflows ends a connection at the second look.</summary>
    private const int IdleSeconds = 4;

    /// <summary>The sidecars of Kubernetes exit when their connection closes. gRPC's own client would hide that by connecting again.</summary>
    [Test]
    public async Task An_idle_connection_stays_open()
    {
        var directory = Directory.CreateTempSubdirectory("csi-");
        try
        {
            var path = Path.Combine(directory.FullName, "csi");
            using var driver = new DriverClient(
                new Uri("https://127.0.0.1:1"), DriverCredentials.Issue(ClusterSecret.FromKey(new byte[32]), TimeProvider.System), TimeProvider.System);
            await using var server = await CsiServer.ListenAsync(
                path, CsiIdentity.DefaultDriverName, new CsiController(driver), NullLoggerFactory.Instance);
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path));
            await using var stream = new NetworkStream(socket);

            // RFC 9113 §3.4 and §4.1. A ping is no request, so the connection stays idle.
            await stream.WriteAsync((byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, 0, 0, 0, Settings, 0, 0, 0, 0, 0]);
            await Task.Delay(TimeSpan.FromSeconds(IdleSeconds));
            await stream.WriteAsync((byte[])[0, 0, 8, Ping, 0, 0, 0, 0, 0, .. new byte[8]]);
            var header = new byte[9];
            while (header[3] != Ping)
            {
                await stream.ReadExactlyAsync(header);
                Assert.That(header[3], Is.Not.EqualTo(GoAway));
                await stream.ReadExactlyAsync(new byte[header[1] << 8 | header[2]]);
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
