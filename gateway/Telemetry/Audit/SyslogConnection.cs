using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Gateway.Network.Sockets;

namespace Gateway.Telemetry.Audit;

/// <summary>A connection to a syslog server over TLS (RFC 5425).</summary>
internal sealed class SyslogConnection : IAsyncDisposable
{
    /// <summary>Facility 13, log audit, with severity 6, informational.</summary>
    private const int Priority = 13 * 8 + 6;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Socket _socket;
    private readonly SslStream _stream;
    private readonly Task _closed;

    private SyslogConnection(Socket socket, SslStream stream) =>
        (_socket, _stream, _closed) = (socket, stream, stream.CopyToAsync(Stream.Null));

    public static async Task<SyslogConnection> OpenAsync(SyslogTarget target, CancellationToken cancellation)
    {
        if (!HostPort.TryParse(target.Server, SyslogTarget.UsualPort, out var place)) throw new IOException("Invalid host:port.");

        var options = TlsOptionsOf(target, place.Host);
        using var limit = Limit(cancellation);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(place.Host, place.Port, limit.Token);
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(options, limit.Token);
            return new SyslogConnection(socket, stream);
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

    /// <exception cref="IOException">The server has closed the connection, or it is broken.</exception>
    public async Task RequireOpenAsync()
    {
        if (!_closed.IsCompleted) return;

        await _closed;
        throw new IOException("The server closed the connection.");
    }

    /// <summary>
    /// Sends close_notify and waits until the server closes too (RFC 5425 §4.4). It does so only after it has read all preceding data. A
    /// server that hangs does not close, and one that dies with unread records resets the connection.
    /// </summary>
    public async Task CloseAsync(CancellationToken cancellation)
    {
        await RequireOpenAsync();
        using var limit = Limit(cancellation);
        await _stream.ShutdownAsync().WaitAsync(limit.Token);
        try
        {
            // For servers that wait for the end of the TCP stream.
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The server closed first. How it closed is checked below.
        }

        await _closed.WaitAsync(limit.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stream.DisposeAsync();
        _socket.Dispose();
        await _closed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static CancellationTokenSource Limit(CancellationToken cancellation)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Timeout);
        return limit;
    }

    /// <summary>An audit record as a syslog message (RFC 5424), prefixed with its length (RFC 5425).</summary>
    // JSON escapes everything beyond ASCII, so the length in characters is the length in bytes.
    private static string Frame(AuditRecord record)
    {
        var json = JsonSerializer.Serialize(record, AuditJson.Default.AuditRecord);
        var message = string.Create(
            CultureInfo.InvariantCulture,
            $"<{Priority}>1 {record.Time:yyyy-MM-ddTHH:mm:ss.ffffff}Z {record.Gateway} nasgate - audit - {json}");
        return string.Create(CultureInfo.InvariantCulture, $"{message.Length} {message}");
    }

    /// <summary>The TLS options for a syslog server: the trusted CA and the client certificate.</summary>
    private static SslClientAuthenticationOptions TlsOptionsOf(SyslogTarget target, string host)
    {
        var options = new SslClientAuthenticationOptions { TargetHost = host, ClientCertificateContext = IdentityOf(target) };
        if (target.Authority.Length > 0)
        {
            options.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            options.CertificateChainPolicy.CustomTrustStore.ImportFromPem(target.Authority);
        }

        return options;
    }

    private static SslStreamCertificateContext? IdentityOf(SyslogTarget target)
    {
        if (target is not { Certificate: { } certificate, Key: { } key }) return null;

        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificate);
        return SslStreamCertificateContext.Create(X509Certificate2.CreateFromPem(certificate, key), chain, offline: true);
    }
}
