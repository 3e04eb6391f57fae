using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Sockets;

/// <summary>A listening TCP port of a file protocol, and its connections.</summary>
/// <remarks>Stop and dispose from one caller at a time. The protocol limits the number of connections.</remarks>
internal sealed partial class ClientPort : IAsyncDisposable
{
    /// <summary>How many connections the kernel may complete before they are accepted. Many clients may mount at the same time.</summary>
    private const int Backlog = 1024;

    /// <summary>Without file descriptors or memory, the next attempt to accept would fail at once too.</summary>
    private static readonly TimeSpan FailurePause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly PortConnections _connections;
    private readonly ILogger _logger;
    private readonly Task _accepting;

    private ClientPort(Socket listener, Func<TcpConnection, Task> serve, ILogger logger)
    {
        (_listener, _connections, _logger) = (listener, new PortConnections(serve, logger), logger);
        Address = (IPEndPoint)listener.LocalEndPoint!;
        _accepting = Task.Run(AcceptAsync);
    }

    /// <summary>Where it listens. If port 0 was asked for, this has the port that the system chose.</summary>
    public IPEndPoint Address { get; }

    /// <param name="use">The purpose of the port, for error messages.</param>
    /// <param name="serve">Serves one connection until it has ended or is stopped.</param>
    /// <exception cref="StartException">The address is in use, not allowed, or not an address of this machine.</exception>
    public static ClientPort Listen(PortUse use, IPEndPoint endPoint, Func<TcpConnection, Task> serve, ILoggerFactory loggers)
    {
        Socket? listener = null;
        try
        {
            listener = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (endPoint.Address.Equals(IPAddress.IPv6Any)) listener.DualMode = true;

            // Accepted sockets inherit this option. It finds clients that have disappeared without closing the connection.
            listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);

            // And this one: if the process dies, they are reset. Closed ones would stay in TIME-WAIT, and reject a client that reconnects
            // from the same port (ADR 35).
            listener.LingerState = new LingerOption(enable: true, seconds: 0);
            listener.Bind(endPoint);
            listener.Listen(Backlog);
            return new ClientPort(listener, serve, loggers.CreateLogger<ClientPort>());
        }
        catch (SocketException error)
        {
            listener?.Dispose();
            throw use.Refusal(endPoint, error);
        }
    }

    /// <summary>Stops accepting connections, asks the open ones to end, and aborts them at the deadline.</summary>
    public async Task StopAsync(CancellationToken deadline)
    {
        await EndAsync(keepsSockets: false, deadline);
        CloseDrained();
    }

    /// <summary>As <see cref="StopAsync"/>, but clients do not see their connections end before <see cref="CloseDrained"/>.</summary>
    public Task DrainAsync(CancellationToken deadline) => EndAsync(keepsSockets: true, deadline);

    /// <summary>Closes the sockets that <see cref="DrainAsync"/> has left open, if any.</summary>
    public void CloseDrained() => _connections.CloseKept();

    public async ValueTask DisposeAsync() => await StopAsync(new CancellationToken(canceled: true));

    private async Task EndAsync(bool keepsSockets, CancellationToken deadline)
    {
        _listener.Dispose();
        await _accepting;
        await _connections.EndAsync(keepsSockets, deadline);
    }

    private async Task AcceptAsync()
    {
        var isFailing = false;
        while (true)
        {
            try
            {
                _connections.Serve(await _listener.AcceptAsync());
                isFailing = false;
            }
            catch (Exception error)
                when (error is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return;
            }
            catch (SocketException error) when (error.SocketErrorCode is SocketError.ConnectionAborted or SocketError.ConnectionReset)
            {
                // The client left while it waited to be accepted.
            }
            catch (SocketException error)
            {
                if (!isFailing) LogCannotAccept(_logger, Address, error.Message);
                isFailing = true;
                await Task.Delay(FailurePause);
            }
        }
    }

    [LoggerMessage(1400, LogLevel.Warning, "Cannot accept connections on {Address}: {Cause}")]
    private static partial void LogCannotAccept(ILogger logger, IPEndPoint address, string cause);
}
