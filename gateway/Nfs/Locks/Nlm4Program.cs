using Gateway.FileSystem;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nlm4;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.Locks;

/// <summary>The Network Lock Manager version 4, RFC 1813 Appendix II and XNFS chapter 10.</summary>
/// <remarks>Threading: any number of calls at once. The state is in the lock table and the callbacks.</remarks>
internal sealed class Nlm4Program(
    LockProcedures procedures, LockAnswers answers, LockVolumes volumes, GrantCallbacks callbacks) : IRpcProgram
{
    public uint Number => Nlm4Protocol.Program;

    public uint VersionMin => Nlm4Protocol.Version;

    public uint VersionMax => Nlm4Protocol.Version;

    public string Name => "nlm";

    /// <summary>The lock daemon of macOS sends its messages by UDP, whatever the mount uses. It accepts the results by TCP.</summary>
    public bool TakesDatagrams => true;

    public ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call) => (Nlm4Procedure)call.Procedure switch
    {
        Nlm4Procedure.Null => new(RpcAcceptStatus.Success),
        Nlm4Procedure.Test or Nlm4Procedure.TestMessage => TestAsync(call),
        Nlm4Procedure.Lock or Nlm4Procedure.LockMessage => LockAsync(call, monitored: true),
        Nlm4Procedure.UnmonitoredLock => LockAsync(call, monitored: false),
        Nlm4Procedure.Cancel or Nlm4Procedure.CancelMessage => CancelAsync(call),
        Nlm4Procedure.Unlock or Nlm4Procedure.UnlockMessage => UnlockAsync(call),
        Nlm4Procedure.GrantedResult => GrantedResultAsync(call),
        Nlm4Procedure.Share => ShareAsync(call, ends: false),
        Nlm4Procedure.Unshare => ShareAsync(call, ends: true),

        // It needs no file handle, so a forged sender would be enough to free the locks of a host.
        Nlm4Procedure.FreeAll when !call.Peer.IsDatagram => FreeAllAsync(call),

        // We never request locks from other hosts, so we do not accept grants or results.
        _ => new(RpcAcceptStatus.ProcedureUnavailable),
    };

    private async ValueTask<RpcAcceptStatus> TestAsync(RpcContext call)
    {
        if (!Nlm4TestArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var wanted = LockCall.Of(call, args);
        var (status, conflict) = await procedures.TestAsync(call, wanted);
        var (svid, ownerHandle) = conflict is null ? (0, []) : LockOwners.Read(conflict.Owner);

        // The reply to a datagram must not be longer than the call.
        if (call.Peer.IsDatagram && ownerHandle.Length > wanted.OwnerHandle.Length) ownerHandle = [];
        if (call.Procedure == (uint)Nlm4Procedure.Test)
        {
            Write(call.Output);
            return RpcAcceptStatus.Success;
        }

        return Message(call, wanted, Nlm4Procedure.TestResult, Write);

        void Write(XdrWriter writer)
        {
            new Nlm4TestResult
            {
                Cookie = wanted.Cookie,
                Status = status,
                Holder = new Nlm4Holder
                {
                    Exclusive = conflict?.Exclusive ?? false,
                    Svid = svid,
                    OwnerHandle = ownerHandle,
                    Offset = conflict?.Range.Start ?? 0,
                    Length = conflict?.Range.Length ?? 0,
                },
            }.Write(writer);
        }
    }

    private async ValueTask<RpcAcceptStatus> LockAsync(RpcContext call, bool monitored)
    {
        if (!Nlm4LockArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var wanted = LockCall.Of(call, args);
        var byMessage = call.Procedure == (uint)Nlm4Procedure.LockMessage;
        var status = await answers.OnceAsync(call, () => procedures.LockAsync(call, wanted, monitored, byMessage));
        return Answer(call, wanted, status, byMessage ? Nlm4Procedure.LockResult : null);
    }

    private async ValueTask<RpcAcceptStatus> CancelAsync(RpcContext call)
    {
        if (!Nlm4CancelArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var wanted = LockCall.Of(call, args);
        var byMessage = call.Procedure == (uint)Nlm4Procedure.CancelMessage;
        var status = await answers.OnceAsync(call, () => procedures.CancelAsync(call, wanted));
        return Answer(call, wanted, status, byMessage ? Nlm4Procedure.CancelResult : null);
    }

    private async ValueTask<RpcAcceptStatus> UnlockAsync(RpcContext call)
    {
        if (!Nlm4UnlockArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var wanted = LockCall.Of(call, args);
        var byMessage = call.Procedure == (uint)Nlm4Procedure.UnlockMessage;
        var status = await answers.OnceAsync(call, () => procedures.UnlockAsync(call, wanted));
        return Answer(call, wanted, status, byMessage ? Nlm4Procedure.UnlockResult : null);
    }

    private async ValueTask<RpcAcceptStatus> GrantedResultAsync(RpcContext call)
    {
        if (!Nlm4Result.TryParse(call.Arguments.Span, out var result)) return RpcAcceptStatus.GarbageArguments;

        await callbacks.AnsweredAsync(result.Cookie.ToArray(), result.Status, call.PeerAddress);
        return RpcAcceptStatus.Success;
    }

    private async ValueTask<RpcAcceptStatus> ShareAsync(RpcContext call, bool ends)
    {
        if (!Nlm4ShareArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var wanted = new ShareCall(call, args);
        var status = await answers.OnceAsync(call, () => procedures.ShareAsync(call, wanted, ends));
        new Nlm4ShareResult { Cookie = wanted.Cookie, Status = status }.Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    private async ValueTask<RpcAcceptStatus> FreeAllAsync(RpcContext call)
    {
        if (!Nlm4FreeAllArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        // The procedure has no status for "try later". Without a reply, the client retries.
        if (await volumes.ReleaseAsync(LockClient.Of(call.Peer, args.Name), call.Peer) != FileStatus.Ok) call.Drop();
        return RpcAcceptStatus.Success;
    }

    private RpcAcceptStatus Answer(RpcContext call, LockCall wanted, Nlm4Status status, Nlm4Procedure? message)
    {
        if (message is { } procedure) return Message(call, wanted, procedure, Write);

        Write(call.Output);
        return RpcAcceptStatus.Success;

        void Write(XdrWriter writer) => new Nlm4Result { Cookie = wanted.Cookie, Status = status }.Write(writer);
    }

    // The message itself gets an empty reply: some clients wait for one, and the others ignore it.
    private RpcAcceptStatus Message(RpcContext call, LockCall wanted, Nlm4Procedure procedure, Action<XdrWriter> write)
    {
        // The volume is at another gateway, where the client's next message will arrive. A result would fail its lock.
        if (call.IsDisconnecting) return RpcAcceptStatus.Success;

        // The sender of a datagram may be forged, so strangers are not called.
        if (call.Peer.IsDatagram && !volumes.AnyAdmits(call.Peer)) return RpcAcceptStatus.Success;

        callbacks.Send(wanted.Address, call.Peer.LocalAddress, procedure, write);
        return RpcAcceptStatus.Success;
    }
}
