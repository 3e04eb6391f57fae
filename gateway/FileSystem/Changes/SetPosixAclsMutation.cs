using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Sets POSIX ACLs, and the permission bits to match them.</summary>
internal sealed class SetPosixAclsMutation(
    VolumeContext volume, Caller caller, RecordedReply? reply, InodeId id, PosixAclChanges changes)
    : TreeMutation(volume, caller, reply)
{
    protected override AuditSubject? Subject => new(AuditAction.Permit, id);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = Check(context, inode);
        if (status == FileStatus.Ok)
        {
            Set(context, ref inode);
            NotifyChange(context, id, inode, ChangedParts.Attributes | ChangedParts.Security);
        }

        return ResultOf(status, id, before, inode);
    }

    private FileStatus Check(MutationContext context, in Inode inode)
    {
        if (inode.IsStream || inode.Type == InodeType.SymbolicLink) return FileStatus.InvalidArgument;
        if (!Volume.Access.ActsAsOwner(context, id.Number, inode, Caller)) return FileStatus.NotPermitted;
        return changes.Default is null || inode.IsDirectory ? FileStatus.Ok : FileStatus.InvalidArgument;
    }

    private void Set(MutationContext context, ref Inode inode)
    {
        var present = Volume.Access.AclsOf(context, id.Number, inode);
        var lists = new PosixAcls(
            changes.SetsAccess ? changes.Access ?? PosixAcl.OfMode(inode.Mode) : present.Access,
            changes.SetsDefault ? changes.Default : present.Default);
        inode.Mode = (ushort)((inode.Mode & ~PosixAcl.ModeBits) | lists.Access.Mode);
        if (!Caller.BypassesChecks && !Caller.IsMember(inode.Gid)) inode.Mode &= unchecked((ushort)~Permissions.SetGid);
        PosixAclRows.Put(context, id.Number, ref inode, Following.AfterChange(context, Volume, id.Number, inode, present, lists));
        inode.Touch(context.ClockNanoseconds, KeepsDeclared);
        InodeRows.Put(context, id.Number, inode);
    }
}
