using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Sockets;

/// <summary>The open connections of a <see cref="ClientPort"/>.</summary>
/// <param name="serve">Serves one connection until it has ended or is stopped.</param>
internal sealed partial class PortConnections(Func<TcpConnection, Task> serve, ILogger logger)
{
    /// <summary>
    /// Requests of aborted connections may wait for a volume without a majority. The port waits for them at most this long.
    /// </summary>
    private static readonly TimeSpan AbortPatience = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TcpConnection[] _kept = [];

    // _gate guards the following fields.
    private readonly Lock _gate = new();
    private readonly HashSet<TcpConnection> _connections = [];
    private bool _isClosed;

    public void Serve(Socket socket)
    {
        TcpConnection connection;
        try
        {
            connection = new TcpConnection(socket);
        }
        catch (SocketException)
        {
            // The client has left already.
            socket.Dispose();
            return;
        }

        lock (_gate) _connections.Add(connection);
        _ = Task.Run(() => ServeAsync(connection));
    }

    /// <summary>Asks the connections to end, and aborts them at the deadline. No further one may be served.</summary>
    /// <param name="keepsSockets">The sockets stay open until <see cref="CloseKept"/>.</param>
    public async Task EndAsync(bool keepsSockets, CancellationToken deadline)
    {
        TcpConnection[] open;
        lock (_gate)
        {
            open = _isClosed ? [] : [.. _connections];
            _isClosed = true;
        }

        if (open.Length == 0) return;

        if (keepsSockets) _kept = open;
        foreach (var connection in _kept) connection.KeepSocket();
        foreach (var connection in open) connection.Stop();
        await _ended.Task.WaitAsync(deadline).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var connection in open) connection.Abort();
        await _ended.Task.WaitAsync(AbortPatience, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void CloseKept()
    {
        foreach (var atAddress in _kept.GroupBy(connection => connection.Local.Address))
        {
            // The next owner of an address resets its connections. Closed in order, they would stay in the kernel, and disturb the
            // clients' next connections if the address came back.
            var hasMoved = !TcpPeer.IsOfThisHost(atAddress.Key);
            foreach (var connection in atAddress) connection.ReleaseSocket(isSilent: hasMoved);
        }

        _kept = [];
    }

    private async Task ServeAsync(TcpConnection connection)
    {
        try
        {
            await serve(connection);
        }
        catch (Exception error)
        {
            LogFailed(logger, connection.Remote, error);
            connection.Abort();
        }

        connection.Dispose();
        lock (_gate)
        {
            _connections.Remove(connection);
            if (_isClosed && _connections.Count == 0) _ended.TrySetResult();
        }
    }

    [LoggerMessage(1401, LogLevel.Error, "The connection from {Client} failed.")]
    private static partial void LogFailed(ILogger logger, IPEndPoint client, Exception error);
}
