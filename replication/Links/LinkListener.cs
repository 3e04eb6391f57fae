using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Links;

/// <summary>The listening TCP port of a node.</summary>
/// <remarks>Disposing it ends all links, and completes when their requests have ended.</remarks>
public sealed class LinkListener : IAsyncDisposable
{
    private const int Backlog = 512;

    /// <summary>Without file descriptors or memory, the next attempt to accept would fail at once too.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly NodeConnectionHandler _handler;
    private readonly int _connectionsMax;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private readonly Task _accepting;

    /// <summary>Used only by the loop that accepts.</summary>
    private readonly List<Task> _connections = [];
    private int _isClosed;

    private LinkListener(Socket listener, NodeConnectionHandler handler, int connectionsMax, TimeProvider time, ILogger logger)
    {
        (_listener, _handler, _connectionsMax, _time, _logger) = (listener, handler, connectionsMax, time, logger);
        Address = (IPEndPoint)listener.LocalEndPoint!;
        _accepting = Task.Run(AcceptAsync);
    }

    /// <summary>Where it listens. If port 0 was asked for, this has the port that the system chose.</summary>
    public IPEndPoint Address { get; }

    /// <param name="connectionsMax">Further connections are closed at once.</param>
    /// <exception cref="SocketException">The address is in use, not allowed, or not an address of this machine.</exception>
    public static LinkListener Listen(
        IPEndPoint endPoint, NodeConnectionHandler handler, int connectionsMax, TimeProvider time, ILogger logger)
    {
        var listener = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any)) listener.DualMode = true;

            // Accepted sockets inherit this option. It finds gateways that have disappeared without closing the connection.
            listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            listener.Bind(endPoint);
            listener.Listen(Backlog);
            return new LinkListener(listener, handler, connectionsMax, time, logger);
        }
        catch
        {
            listener.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0) return;

        await _closing.CancelAsync();
        await _accepting;
        _listener.Dispose();
        await Task.WhenAll(_connections);
        _closing.Dispose();
    }

    private async Task AcceptAsync()
    {
        var isRefusing = false;
        while (!_closing.IsCancellationRequested)
        {
            var problem = await AcceptOneAsync();
            if (problem is not null && !isRefusing) Log.NotAccepting(_logger, Address, problem);
            isRefusing = problem is not null;
        }
    }

    // Returns what keeps it from accepting, if anything.
    private async Task<string?> AcceptOneAsync()
    {
        try
        {
            var socket = await _listener.AcceptAsync(_closing.Token);
            _connections.RemoveAll(connection => connection.IsCompleted);
            if (_connections.Count == _connectionsMax)
            {
                socket.Dispose();
                return $"{_connectionsMax} connections are open";
            }

            _connections.Add(Task.Run(() => _handler.ServeAsync(socket, _closing.Token)));
        }
        catch (OperationCanceledException)
        {
            // Closing; the loop ends.
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
        {
            // The peer left while it waited to be accepted.
        }
        catch (SocketException error)
        {
            await Task.Delay(FailurePause, _time);
            return error.Message;
        }

        return null;
    }
}
