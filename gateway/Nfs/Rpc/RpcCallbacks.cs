using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Rpc;

/// <summary>Our calls to a client on the connection that it has made (RFC 8881 §2.10.3). Any thread.</summary>
internal sealed class RpcCallbacks(RpcServerState server, RpcReplies queue)
{
    private const int PendingMax = 64;

    private readonly Lock _gate = new();
    private readonly Dictionary<uint, TaskCompletionSource<RpcAnswer?>> _pending = [];
    private uint _calls;
    private bool _isClosed;

    /// <summary>Null if the connection ends first, or has too many calls. It is not known then whether the call has arrived.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public async Task<RpcAnswer?> CallAsync(
        uint program, uint version, uint procedure, RpcCredentials credentials, Action<XdrWriter> arguments, CancellationToken cancellation)
    {
        var answered = new TaskCompletionSource<RpcAnswer?>(TaskCreationOptions.RunContinuationsAsynchronously);
        uint xid;
        lock (_gate)
        {
            if (_isClosed || _pending.Count == PendingMax) return null;
            _pending[xid = _calls = _calls % uint.MaxValue + 1] = answered;
        }

        try
        {
            var call = server.Contexts.Rent();
            var header = call.Output.GetSpan(RpcCall.HeaderBytesMin + RpcBounds.AuthBytesMax);
            call.Output.Advance(RpcCall.WriteHeader(header, xid, program, version, procedure, credentials));
            arguments(call.Output);
            call.Output.SealWritten();
            queue.Admit(call);
            queue.Answer(call);
            return await answered.Task.WaitAsync(cancellation);
        }
        finally
        {
            lock (_gate) _pending.Remove(xid);
        }
    }

    /// <summary>False unless the record is a reply on a connection that has had a call. One that comes too late is dropped.</summary>
    public bool TryComplete(ReadOnlySpan<byte> record)
    {
        if (!RpcReplyHeader.TryParse(record, out var header)) return false;
        lock (_gate)
        {
            _pending.GetValueOrDefault(header.Xid)?.TrySetResult(new RpcAnswer(header, record[header.HeaderBytes..].ToArray()));
            return _calls > 0;
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var answered in _pending.Values) answered.TrySetResult(null);
        }
    }
}
