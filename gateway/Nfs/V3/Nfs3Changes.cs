using System.Runtime.CompilerServices;
using Gateway.FileSystem;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.V3;

/// <summary>The common part of all procedures that change names or attributes: admission, exactly-once replies and results.</summary>
internal sealed class Nfs3Changes(ExportTable exports)
{
    private readonly RetransmissionTable _retransmissions = new();

    public Admission Enter(
        RpcContext call, ReadOnlySpan<byte> handle, out InodeId inode, out Nfs3Status status)
    {
        var at = exports.Enter(call, handle, out inode);
        var mayClaim = at.MayClaimFolder && (Nfs3Procedure)call.Procedure
            is Nfs3Procedure.SetAttr or Nfs3Procedure.Create or Nfs3Procedure.MkDir or Nfs3Procedure.SymLink;
        status = at.IsAdmitted && at.IsReadOnly && !mayClaim ? Nfs3Status.ReadOnly : at.Outcome.ToNfs3();
        return at;
    }

    public Nfs3RecordedReply? Record(RpcContext call, Admission at)
    {
        return TryNumber(call, out var key, out var ordinal)
            ? new Nfs3RecordedReply(call, at, key, ordinal)
            : null;
    }

    /// <summary>
    /// The key under which a reply is recorded; false if the request cannot be distinguished from those of other clients.
    /// </summary>
    public bool TryNumber(RpcContext call, out RequestKey key, out byte ordinal)
    {
        key = new RequestKey(call);
        return _retransmissions.TryNumber(key, call.Peer, out ordinal);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public static async ValueTask<RpcAcceptStatus> AnswerAsync(
        RpcContext call, Admission at, Nfs3RecordedReply? reply, ValueTask<ChangeResult> change)
    {
        var result = await change;
        if (result.Status == FileStatus.Unavailable)
        {
            // The change may still happen. JUKEBOX would make the client retry with a new request, to which its own success would look like
            // another client's change. A retransmission of the same request finds the recorded reply.
            call.Disconnect();
        }
        else if (reply is { Bytes.IsEmpty: false })
        {
            call.Output.WriteRaw(reply.Bytes.Span);
        }
        else
        {
            ChangeReply.Write(
                call.Output, (Nfs3Procedure)call.Procedure, result.Status.ToNfs3(), result, at);
        }

        return RpcAcceptStatus.Success;
    }

    // Refuses a request before it reaches the file system, with the attributes that the reply still requires.
    public static ValueTask<RpcAcceptStatus> RefuseAsync(
        RpcContext call, Nfs3Status status, Admission at, InodeId inode) =>
        RefuseAsync(call, status, at, inode, at, inode);

    public static async ValueTask<RpcAcceptStatus> RefuseAsync(
        RpcContext call, Nfs3Status status, Admission at, InodeId inode, Admission target, InodeId targetInode)
    {
        var first = (await at.AttributesAsync(inode))?.ToNfs3();
        var second = target == at && targetInode == inode ? first : (await target.AttributesAsync(targetInode))?.ToNfs3();
        ChangeReply.WriteRefusal(call.Output, (Nfs3Procedure)call.Procedure, status, first, second);
        return RpcAcceptStatus.Success;
    }
}
