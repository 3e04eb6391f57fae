using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Gateway.Network.Sockets;

namespace Gateway.Telemetry.Audit;

/// <summary>A connection to a syslog server over TLS (RFC 5425).</summary>
internal sealed class SyslogConnection : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly Socket _socket;
    private readonly SslStream _stream;
    private readonly Task _closed;

    private SyslogConnection(Socket socket, SslStream stream) =>
        (_socket, _stream, _closed) = (socket, stream, stream.CopyToAsync(Stream.Null));

    public static async Task<SyslogConnection> OpenAsync(SyslogTarget target, CancellationToken cancellation)
    {
        if (!HostPort.TryParse(target.Server, SyslogTarget.UsualPort, out var place)) throw new IOException("Invalid host:port.");

        var options = SyslogTls.OptionsOf(target, place.Host);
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
            await _stream.WriteAsync(Encoding.ASCII.GetBytes(string.Concat(some.Select(SyslogMessage.Frame))), limit.Token);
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
}
