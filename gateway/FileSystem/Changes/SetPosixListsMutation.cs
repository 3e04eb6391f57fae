using Gateway.FileSystem.Acts;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Sets POSIX lists, and the permission bits to match them.</summary>
internal sealed class SetPosixListsMutation(
    VolumeContext volume, Caller caller, RecordedReply? reply, NodeId node, PosixListChanges changes)
    : TreeMutation(volume, caller, reply)
{
    protected override ActSubject? Subject => new(ActKind.Permit, node);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!NodeRows.TryGet(context, node, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = Check(inode);
        if (status == FileStatus.Ok)
        {
            Set(context, ref inode);
            TellChange(context, node, inode, ChangedParts.Attributes | ChangedParts.Security);
        }

        return new ChangeResult
        {
            Status = status,
            Node = new NodeChange(before, Volume.View.Describe(node.Inode, inode)),
        };
    }

    private FileStatus Check(in Inode inode)
    {
        if (inode.IsStream || inode.Type == NodeType.SymbolicLink) return FileStatus.InvalidArgument;
        if (!Permissions.IsOwner(inode, Caller)) return FileStatus.NotPermitted;
        return changes.Default is null || inode.IsDirectory ? FileStatus.Ok : FileStatus.InvalidArgument;
    }

    private void Set(MutationContext context, ref Inode inode)
    {
        var present = Volume.Access.ListsOf(context, node.Inode, inode);
        var lists = new PosixLists(
            changes.SetsAccess ? changes.Access ?? PosixList.OfMode(inode.Mode) : present.Access,
            changes.SetsDefault ? changes.Default : present.Default);
        inode.Mode = (ushort)((inode.Mode & ~PosixList.ModeBits) | lists.Access.Mode);
        if (!Caller.IsUnbound && !Caller.IsMember(inode.Gid)) inode.Mode &= unchecked((ushort)~Permissions.SetGid);
        PosixListRows.Put(context, node.Inode, ref inode, lists);
        inode.Touch(context.ClockNanoseconds, KeepsDeclared);
        NodeRows.Put(context, node.Inode, inode);
    }
}
