using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Nfs.Exports;
using Gateway.Nfs.Rpc;
using Gateway.Nfs.V3;
using Gateway.Protocol.Nfs3;
using Gateway.Protocol.NfsAcl;
using Gateway.Protocol.Wire;

namespace Gateway.Nfs.AccessLists;

/// <summary>NFS_ACL version 3, which getfacl and setfacl use on a mount. Clients call it on the connection of NFS.</summary>
/// <remarks>Threading: any number of calls at once.</remarks>
internal sealed class NfsAclProgram(ExportTable exports, Nfs3Changes changes, TimeProvider clock) : IRpcProgram
{
    /// <summary>Enough for a status and attributes.</summary>
    private const int SmallReplyBytes = 128;

    /// <summary>Enough for two ACLs of the largest size.</summary>
    private const int ListBytesMax = 2 * (8 + (12 * (NfsAclProtocol.EntriesMax + 1)));

    public uint Number => NfsAclProtocol.Program;

    public uint VersionMin => NfsAclProtocol.Version;

    public uint VersionMax => NfsAclProtocol.Version;

    public string Name => "nfs_acl";

    public int ReplyBytesMax(uint version, uint procedure, ReadOnlyMemory<byte> arguments) =>
        (NfsAclProcedure)procedure == NfsAclProcedure.GetAcl ? SmallReplyBytes + ListBytesMax : SmallReplyBytes;

    public ValueTask<bool> KeepReplyAsync(RpcContext call) => new RequestKey(call).KeepReplyAsync(exports);

    public ValueTask<RpcAcceptStatus> DispatchAsync(RpcContext call)
    {
        call.Peer.NoteCall(clock.GetTimestamp());
        return (NfsAclProcedure)call.Procedure switch
        {
            NfsAclProcedure.Null => new(RpcAcceptStatus.Success),
            NfsAclProcedure.GetAcl => GetAclAsync(call),
            NfsAclProcedure.SetAcl => SetAclAsync(call),
            _ => new(RpcAcceptStatus.ProcedureUnavailable),
        };
    }

    private async ValueTask<RpcAcceptStatus> GetAclAsync(RpcContext call)
    {
        if (!GetAclArgs.TryParse(call.Arguments.Span, out var args)) return RpcAcceptStatus.GarbageArguments;

        var mask = args.Mask;
        var at = exports.Enter(call, args.Handle, out var inode);
        if (!at.IsAdmitted || (mask & ~NfsAclMask.All) != 0)
        {
            var refusal = at.IsAdmitted ? Nfs3Status.Invalid : at.Outcome.ToNfs3();
            new GetAclRes { Status = refusal, Attributes = (await at.AttributesAsync(inode))?.ToNfs3() }.Write(call.Output);
            return RpcAcceptStatus.Success;
        }

        var found = await at.Tree.Security.ReadPosixAclsAsync(inode, call.Aborted);
        new GetAclRes
        {
            Status = found.Status.ToNfs3(),
            Attributes = found.Attributes?.ToNfs3(),
            Mask = mask,
            Access = (mask & (NfsAclMask.Access | NfsAclMask.AccessCount)) != 0 ? found.ToAccess() : default,
            Default = (mask & (NfsAclMask.Default | NfsAclMask.DefaultCount)) != 0 ? found.ToDefault() : default,
        }.Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    private ValueTask<RpcAcceptStatus> SetAclAsync(RpcContext call)
    {
        if (!SetAclArgs.TryParse(call.Arguments.Span, out var args)) return new(RpcAcceptStatus.GarbageArguments);

        var at = changes.Enter(call, args.Handle, out var inode, out var status);
        var wanted = default(PosixAclChanges);
        if (status == Nfs3Status.Ok && !args.TryToChanges(out wanted)) status = Nfs3Status.Invalid;
        return status == Nfs3Status.Ok ? SetAsync(call, at, inode, wanted) : RefuseAsync(call, at, inode, status);
    }

    private static async ValueTask<RpcAcceptStatus> RefuseAsync(
        RpcContext call, Admission at, InodeId inode, Nfs3Status status)
    {
        new SetAclRes(status, (await at.AttributesAsync(inode))?.ToNfs3()).Write(call.Output);
        return RpcAcceptStatus.Success;
    }

    private async ValueTask<RpcAcceptStatus> SetAsync(RpcContext call, Admission at, InodeId inode, PosixAclChanges wanted)
    {
        var reply = changes.TryNumber(call, out var key, out var ordinal)
            ? new SetAclReply(call, at, key, ordinal)
            : null;
        var result = await at.Tree.Security.SetPosixAclsAsync(inode, wanted, at.Caller, reply);

        // The change may still happen. So the client must send the same request again, as for every change of names and attributes.
        if (result.Status == FileStatus.Unavailable) call.Disconnect();
        else if (reply is { Bytes.IsEmpty: false }) call.Output.WriteRaw(reply.Bytes.Span);
        else new SetAclRes(result.Status.ToNfs3(), result.Inode.After?.ToNfs3()).Write(call.Output);
        return RpcAcceptStatus.Success;
    }
}
