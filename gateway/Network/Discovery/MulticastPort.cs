using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Gateway.Network.Discovery;

/// <summary>A packet for a responder. The loop of the <see cref="Announcer"/> delivers it.</summary>
internal sealed record Arrival(IResponder Responder, byte[] Bytes, IPEndPoint Sender);

/// <summary>The socket of one responder. It receives in a loop of its own; everything else has one caller.</summary>
internal sealed class MulticastPort<T> : IAsyncDisposable
    where T : IResponder
{
    /// <summary>RFC 6762 §17.</summary>
    private const int PacketBytesMax = 9000;

    private readonly CancellationTokenSource _closing = new();
    private readonly Socket _socket;
    private readonly IPEndPoint _group;
    private readonly ILogger _logger;
    private readonly Task _receiving;
    private volatile bool _hasFailed;

    /// <exception cref="SocketException">The group cannot be joined.</exception>
    public MulticastPort(MulticastGroup group, Link link, T responder, ChannelWriter<Arrival?> inbox, ILogger logger)
    {
        (_socket, _group, Responder, _logger) = (group.Join(link), group.On(link), responder, logger);

        // On the pool, because the loop does not yield while packets keep coming.
        _receiving = Task.Run(() => ReceiveAsync(inbox));
    }

    public T Responder { get; }

    /// <summary>The group cannot be reached, so the responder must begin again. That is usual while a device comes up.</summary>
    public bool HasFailed => _hasFailed;

    public void SendDue(TimeSpan now)
    {
        if (!_hasFailed && Responder.Due <= now) Send(Responder.TakeDue(now));
    }

    /// <summary>Says goodbye, and closes the socket.</summary>
    public async ValueTask DisposeAsync()
    {
        Send(Responder.Leave());
        await _closing.CancelAsync();
        await _receiving;
        _socket.Dispose();
        _closing.Dispose();
    }

    private void Send(IEnumerable<Datagram> datagrams)
    {
        foreach (var (bytes, to) in datagrams)
        {
            try
            {
                _socket.SendTo(bytes, to ?? _group);
            }
            catch (SocketException error)
            {
                // A full buffer loses a packet, as the network may.
                Log.SocketFailed(_logger, to ?? _group, error.Message);
                if (to is null && error.SocketErrorCode != SocketError.WouldBlock) _hasFailed = true;
            }
        }
    }

    private async Task ReceiveAsync(ChannelWriter<Arrival?> inbox)
    {
        var buffer = new byte[PacketBytesMax];
        try
        {
            while (true)
            {
                var received = await _socket.ReceiveFromAsync(buffer, _group, _closing.Token);
                var arrival = new Arrival(Responder, buffer[..received.ReceivedBytes], (IPEndPoint)received.RemoteEndPoint);
                await inbox.WriteAsync(arrival, _closing.Token);
            }
        }
        catch (SocketException error)
        {
            Log.SocketFailed(_logger, _group, error.Message);
            _hasFailed = true;
        }
        catch (OperationCanceledException) when (_closing.IsCancellationRequested)
        {
            // The port closes.
        }
    }
}
