using System.Net;
using System.Net.Sockets;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>Serves RPC programs over UDP, one datagram per call and per reply: the port mapper, locks, notifications and quotas.</summary>
/// <remarks>
/// Threading: one loop receives. Calls that do not end at once are bounded by <see cref="RunningMax"/>; further
/// datagrams are then dropped, as UDP may.
/// </remarks>
internal sealed class RpcDatagramEndpoint : IAsyncDisposable
{
    private const int DatagramBytesMax = 8800;
    private const int RunningMax = 64;

    private readonly RpcServerState _server;
    private readonly RpcPrograms _programs;
    private readonly Socket _socket;
    private readonly CancellationTokenSource _stop = new();
    private readonly CredentialCache _credentials = new();
    private readonly Task _loop;
    private int _running;

    /// <summary>Binds the socket and starts. Throws <see cref="SocketException"/> when the port is taken or forbidden.</summary>
    public RpcDatagramEndpoint(RpcServerState server, IPEndPoint listen)
    {
        _server = server;
        _programs = server.Programs.ForDatagrams();
        _socket = new Socket(listen.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            if (listen.AddressFamily == AddressFamily.InterNetworkV6) _socket.DualMode = listen.Address.Equals(IPAddress.IPv6Any);
            _socket.Bind(listen);
            LocalEndPoint = (IPEndPoint)_socket.LocalEndPoint!;
        }
        catch
        {
            _socket.Dispose();
            throw;
        }

        _loop = ReceiveAsync();
    }

    public IPEndPoint LocalEndPoint { get; }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop;
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task ReceiveAsync()
    {
        var buffer = GC.AllocateUninitializedArray<byte>(DatagramBytesMax, pinned: true);
        var any = new IPEndPoint(
            LocalEndPoint.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0);
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                var received = await _socket.ReceiveMessageFromAsync(buffer, SocketFlags.None, any, _stop.Token);
                Serve(buffer.AsSpan(0, received.ReceivedBytes), (IPEndPoint)received.RemoteEndPoint, received.PacketInformation);
            }
            catch (OperationCanceledException)
            {
                return;
            }
            catch (SocketException)
            {
                // An ICMP error about an earlier reply, or a datagram longer than any call: there is no caller to reply to.
            }
        }
    }

    private void Serve(ReadOnlySpan<byte> datagram, IPEndPoint remote, IPPacketInformation reached)
    {
        if (datagram.IsEmpty || Volatile.Read(ref _running) >= RunningMax) return;

        var call = _server.Contexts.Rent();
        call.ReserveRequest(datagram.Length);
        datagram.CopyTo(call.RequestFree);
        call.AdvanceRequest(datagram.Length);
        call.Peer = new RpcPeer(0, remote, new IPEndPoint(reached.Address, LocalEndPoint.Port), isDatagram: true)
        {
            IsKnownByName = _server.KnowsHostsByName,
        };
        call.Aborted = _stop.Token;
        switch (_programs.Route(call, _credentials, out var program))
        {
            case RpcRouting.Program:
                Interlocked.Increment(ref _running);
                call.Counters?.Count(call.Procedure);
                call.Run(program!, (ended, status, error) =>
                {
                    Interlocked.Decrement(ref _running);
                    if (error is not null) _server.ReportFailure(ended, error);
                    Answer(ended, ended.Seal(status), remote, reached);
                });
                break;

            case RpcRouting.Answered:
                Answer(call, send: true, remote, reached);
                break;

            default:
                _server.Contexts.Return(call);
                break;
        }
    }

    private void Answer(RpcContext call, bool send, IPEndPoint remote, IPPacketInformation reached)
    {
        // A datagram needs no record mark.
        if (send) Send(call.Output.Record.AsSpan(RecordMark.Bytes), remote, reached);
        _server.Contexts.Return(call);
    }

    // Replies from the address that was called, because the caller accepts no other. A broadcast is answered from the address that the
    // route selects.
    private void Send(ReadOnlySpan<byte> reply, IPEndPoint remote, IPPacketInformation reached)
    {
        try
        {
            if (!DatagramSender.TrySend(_socket, reply, remote, reached)) _socket.SendTo(reply, remote);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // Equivalent to a lost datagram: the caller retransmits.
        }
    }
}
