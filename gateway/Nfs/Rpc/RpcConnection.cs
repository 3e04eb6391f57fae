using System.Net;
using Gateway.Network.Sockets;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>One TCP connection with RPC records: reads calls, runs them at the same time, and answers each when it has ended.</summary>
/// <remarks>Threading: the reader's loop starts the calls, except <see cref="LongCalls"/>; a call may end on any thread.</remarks>
internal sealed class RpcConnection : IDisposable
{
    private readonly RpcServerState _server;
    private readonly TcpConnection _connection;
    private readonly RecordAssembler _assembler;
    private readonly RpcReplies _replies;
    private readonly RpcCallbacks _callbacks;
    private readonly LongCalls _longCalls;
    private readonly MessageReader<RpcContext, RpcContext> _reader;
    private readonly CredentialCache _credentials = new();
    private readonly CancellationTokenSource _abort = new();
    private readonly Action<RpcContext, RpcAcceptStatus, Exception?> _completed;
    private int _aborted;

    public RpcConnection(RpcServerState server, TcpConnection connection, long id)
    {
        _server = server;
        _connection = connection;
        _assembler = new RecordAssembler(server.Contexts);
        _longCalls = new LongCalls(() => _replies!.UnsentBytes, Run);
        _replies = new RpcReplies(server, connection, Abort, _longCalls.StartDue);
        _reader = new MessageReader<RpcContext, RpcContext>(connection, _assembler, _replies, server.RequestBudget, server.Time);
        _completed = OnCompleted;
        Peer = server.CreatePeer(id, connection);
        Peer.Callbacks = _callbacks = new RpcCallbacks(server, _replies);
    }

    public RpcPeer Peer { get; }

    /// <summary>Serves until the peer closes, breaks the protocol, stalls, or the server stops.</summary>
    /// <remarks>Never throws because of what the peer does.</remarks>
    public async Task RunAsync()
    {
        try
        {
            await _reader.RunAsync(StartAsync, _server.Metrics.RpcReceived, _abort.Token);
        }
        catch (ProtocolViolationException violation)
        {
            _server.ReportViolation(Peer, violation.Message);
            Abort();
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            Abort();
        }
        finally
        {
            if (_assembler.TakePartial() is { } partial) _server.Discard(partial);

            _callbacks.Close();

            // A peer that has closed only its sending side still gets its replies.
            await _replies.DrainAsync();
            Peer.Close();
        }
    }

    /// <summary>Ends the connection now: cancels running calls and drops their replies.</summary>
    public void Abort()
    {
        if (Interlocked.Exchange(ref _aborted, 1) != 0) return;

        Peer.Close();
        _replies.Abort();
        _connection.Abort();
        try
        {
            _abort.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The stall check raced with the normal end of the connection.
        }
    }

    /// <summary>Closes a connection that has stalled. The server calls it regularly.</summary>
    public void CheckStall(long now)
    {
        if (_server.IsOver(_reader.PartialSince, now, _server.StallMax))
        {
            _server.ReportStall(Peer, "the client stalled in the middle of a record");
            Abort();
        }
        else if (_server.IsOver(_replies.SendingSince, now, _server.StallMax))
        {
            _server.ReportStall(Peer, "the client is not reading its replies");
            Abort();
        }
        else if (_replies.IsIdle && _server.IsOver(_reader.LastReadAt, now, _server.Limits.IdleMax))
        {
            _connection.Stop();
        }
    }

    public void Dispose() => _abort.Dispose();

    private ValueTask StartAsync(RpcContext call)
    {
        call.Peer = Peer;
        call.Aborted = _abort.Token;
        var routing = _server.Programs.Route(call, _credentials, out var program);
        if (routing == RpcRouting.Unanswerable)
        {
            var isReply = _callbacks.TryComplete(call.Record);
            _server.Discard(call);
            return isReply ? default : throw new ProtocolViolationException("A record is not an RPC call.");
        }

        if (routing == RpcRouting.StartsTls) return _server.StartTlsAsync(call, _connection, _replies, _reader.HasUnread);
        if (program is null)
        {
            _replies.Admit(call);
            if (routing == RpcRouting.Dropped) _replies.Forget(call);
            else _replies.Answer(call);
            return default;
        }

        var replyBytes = program.ReplyBytesMax(call.Version, call.Procedure, call.Arguments);
        replyBytes = Math.Clamp(replyBytes, 0, RpcLimits.ReplyBytesMax);
        var room = _replies.TakeRoomAsync(replyBytes, _server.ReplyBudget, _abort.Token);
        if (!room.IsCompletedSuccessfully) return StartLaterAsync(room, call, program, replyBytes);

        Start(call, program, replyBytes);
        return default;
    }

    private async ValueTask StartLaterAsync(ValueTask room, RpcContext call, IRpcProgram program, int replyBytes)
    {
        try
        {
            await room;
        }
        catch (OperationCanceledException)
        {
            _server.Discard(call);
            throw;
        }

        Start(call, program, replyBytes);
    }

    private void Start(RpcContext call, IRpcProgram program, int replyBytes)
    {
        call.ReplyCharge = replyBytes;
        call.Counters?.Count(call.Procedure);
        _replies.Admit(call);
        if (replyBytes >= LongCalls.ReplyBytesMin) _longCalls.Add(call, program);
        else Run(call, program);
    }

    private void Run(RpcContext call, IRpcProgram program)
    {
        call.StartedTimestamp = _server.Time.GetTimestamp();
        call.Run(program, _completed);
    }

    private void OnCompleted(RpcContext call, RpcAcceptStatus status, Exception? error)
    {
        if (error is OperationCanceledException && _abort.IsCancellationRequested)
            call.Drop();
        else if (error is not null)
            _server.ReportFailure(call, error);

        _server.ReportEnd(call, status);
        if (call.IsDisconnecting) Abort();
        if (call.Seal(status))
            _replies.Answer(call);
        else
            _replies.Forget(call);
    }
}
