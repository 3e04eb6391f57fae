using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Gateway.Sockets;

namespace Gateway.Audit;

/// <param name="Server">A host, with a port unless that is 6514.</param>
/// <param name="Authority">PEM certificates that vouch for the server; empty for those of the system.</param>
internal sealed record SyslogTarget(string Server, string Authority = "")
{
    public const int UsualPort = 6514;
}

/// <summary>Syslog messages (RFC 5424) over TLS (RFC 5425).</summary>
internal sealed class SyslogConnection : IAsyncDisposable
{
    /// <summary>Facility 13, log audit, with severity 6, informational.</summary>
    private const int Priority = 13 * 8 + 6;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly SslStream _stream;
    private readonly Task _closed;

    private SyslogConnection(SslStream stream) => (_stream, _closed) = (stream, stream.CopyToAsync(Stream.Null));

    public bool IsClosed => _closed.IsCompleted;

    public static async Task<SyslogConnection> OpenAsync(SyslogTarget target, CancellationToken cancellation)
    {
        if (!HostPort.TryParse(target.Server, SyslogTarget.UsualPort, out var place)) throw new IOException("That is no host:port.");

        var options = new SslClientAuthenticationOptions { TargetHost = place.Host };
        if (target.Authority.Length > 0)
        {
            options.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPem(target.Authority);
        }

        using var limit = Limit(cancellation);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(place.Host, place.Port, limit.Token);
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(options, limit.Token);
            return new SyslogConnection(stream);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public async Task SendAsync(IEnumerable<AuditRecord> records, CancellationToken cancellation)
    {
        using var limit = Limit(cancellation);
        foreach (var some in records.Chunk(64))
            await _stream.WriteAsync(Encoding.ASCII.GetBytes(string.Concat(some.Select(Frame))), limit.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        await _closed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static CancellationTokenSource Limit(CancellationToken cancellation)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Patience);
        return limit;
    }

    // JSON escapes everything beyond ASCII, so the letters can be counted as bytes.
    private static string Frame(AuditRecord record)
    {
        var json = JsonSerializer.Serialize(record, AuditJson.Default.AuditRecord);
        var message = string.Create(
            CultureInfo.InvariantCulture,
            $"<{Priority}>1 {record.Time:yyyy-MM-ddTHH:mm:ss.ffffff}Z {record.Gateway} nasgate - audit - {json}");
        return string.Create(CultureInfo.InvariantCulture, $"{message.Length} {message}");
    }
}
