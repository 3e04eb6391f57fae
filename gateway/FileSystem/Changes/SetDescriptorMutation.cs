using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Stores a security descriptor, and sets owner, group and mode to match it.</summary>
internal sealed class SetDescriptorMutation(VolumeContext volume, Caller caller, InodeId id, SecurityDescriptor descriptor)
    : TreeMutation(volume, caller, null)
{
    /// <summary>Null if the DACL is too long. It was derived from POSIX ACLs then, and any shorter one would lock somebody out.</summary>
    private readonly byte[]? _bytes = descriptor.Dacl is { IsTooLong: true } ? null : descriptor.ToBytes();

    protected override AuditSubject? Subject => new(AuditAction.Permit, id);

    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var status = FileStatus.Ok;
        if (inode.IsStream || _bytes is null) status = FileStatus.InvalidArgument;
        else if (!Volume.Access.ActsAsOwner(context, id.Number, inode, Caller)) status = FileStatus.NotPermitted;
        else if (!FitsNewOwner(context, inode)) status = FileStatus.QuotaExceeded;
        if (status == FileStatus.Ok)
        {
            if (!IsWrittenBack(context, inode)) Set(context, ref inode);
            inode.Touch(context.ClockNanoseconds, KeepsDeclared);
            InodeRows.Put(context, id.Number, inode);
            NotifyChange(context, id, inode, ChangedParts.Security);
        }

        return ResultOf(status, id, before, inode);
    }

    /// <summary>
    /// True when a client writes back the descriptor that was derived from the permission bits or the POSIX ACLs. These are then kept: a
    /// descriptor cannot express the mask of an ACL, nor every sticky bit. Not every client sends the flag for automatic inheritance back.
    /// </summary>
    private bool IsWrittenBack(MutationContext context, in Inode inode) =>
        (inode.Flags & InodeFlags.HasDescriptor) == 0
        && Volume.Access.DescriptorOf(context, id.Number, inode) is { Dacl.IsTooLong: false } derived
        && (derived.ToBytes().AsSpan().SequenceEqual(_bytes)
            || (derived with { Control = derived.Control & ~SecurityControl.DaclAutoInherited }).ToBytes().AsSpan().SequenceEqual(_bytes));

    private bool FitsNewOwner(MutationContext context, in Inode inode)
    {
        var owned = DescriptorOwner.Of(descriptor, Volume.Access.Sids, inode.Uid, inode.Gid, inode.IsDirectory);
        return Volume.Quotas.Allows(context, inode, inode with { Uid = owned.Uid, Gid = owned.Gid });
    }

    private void Set(MutationContext context, ref Inode inode)
    {
        var owned = DescriptorOwner.Of(descriptor, Volume.Access.Sids, inode.Uid, inode.Gid, inode.IsDirectory);
        var gives = owned.Uid != inode.Uid || owned.Gid != inode.Gid;
        inode.Uid = owned.Uid;
        inode.Gid = owned.Gid;
        inode.Mode = (ushort)((inode.Mode & (Permissions.SetUid | Permissions.SetGid)) | owned.Mode);
        if (gives && !inode.IsDirectory) inode.Mode = Permissions.WithoutPrivileges(inode.Mode);
        DescriptorRows.Put(context, id.Number, ref inode, _bytes);
    }
}
