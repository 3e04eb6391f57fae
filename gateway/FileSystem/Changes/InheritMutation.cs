using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Gives a new file the owner, permissions, attributes and birth time of the file that it is about to replace. The caller must be allowed
/// to write the old one, because the new content will belong to its owner.
/// </summary>
internal sealed class InheritMutation(VolumeContext volume, Caller caller, InodeId old, InodeId successor)
    : TreeMutation(volume, caller, null)
{
    protected override ChangeResult Run(MutationContext context) => new() { Status = Inherit(context) };

    private FileStatus Inherit(MutationContext context)
    {
        if (!InodeRows.TryGet(context, old, out var from) || !InodeRows.TryGet(context, successor, out var to)) return FileStatus.Stale;
        if (!Volume.Access.AllowsData(context, old.Number, from, Caller, Permissions.Write, DataAccess.ByMode))
            return FileStatus.AccessDenied;
        if (!Volume.Quotas.Allows(context, to, to with { Uid = from.Uid, Gid = from.Gid })) return FileStatus.QuotaExceeded;

        // New content must not run with the set-id privileges of the old content.
        to.Mode = (ushort)(from.Mode & PosixAcl.ModeBits);
        (to.Uid, to.Gid, to.BirthTime, to.Dos) = (from.Uid, from.Gid, from.BirthTime, from.Dos | DosAttributes.Archive);
        DescriptorRows.Delete(context, successor.Number, ref to);
        if ((from.Flags & InodeFlags.HasDescriptor) != 0)
            DescriptorRows.Put(context, successor.Number, ref to, DescriptorRows.Get(context, old.Number));
        if ((from.Flags & InodeFlags.HasPosixAcls) != 0)
            PosixAclRows.Put(context, successor.Number, ref to, PosixAclRows.Get(context, old.Number));
        AttributeRows.Put(context, successor.Number, ref to, AttributeRows.Get(context, old.Number));
        to.Touch(context.ClockNanoseconds);
        InodeRows.Put(context, successor.Number, to);
        return FileStatus.Ok;
    }
}
