using Gateway.FileSystem.Notices;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>Sets some extended attributes of an inode, or removes them.</summary>
internal sealed class SetExtendedAttributesMutation(
    VolumeContext volume, Caller caller, InodeId id, IReadOnlyList<ExtendedAttribute> changes)
    : TreeMutation(volume, caller, null)
{
    protected override ChangeResult Run(MutationContext context)
    {
        if (!InodeRows.TryGet(context, id, out var inode)) return new ChangeResult { Status = FileStatus.Stale };

        var before = inode.Before();
        var merged = AttributeRows.Merge(AttributeRows.Get(context, id.Number), changes);
        var status = Check(context, inode, merged);
        if (status == FileStatus.Ok)
        {
            AttributeRows.Put(context, id.Number, ref inode, merged);
            inode.Touch(context.ClockNanoseconds, KeepsDeclared);
            InodeRows.Put(context, id.Number, inode);
            NotifyChange(context, id, inode, ChangedParts.ExtendedAttributes);
        }

        return ResultOf(status, id, before, inode);
    }

    private FileStatus Check(MutationContext context, in Inode inode, List<ExtendedAttribute> merged)
    {
        if (inode.IsStream) return FileStatus.InvalidArgument;
        if (!Allows(context, id.Number, inode, Permissions.Write)) return FileStatus.AccessDenied;
        return AttributeRows.BytesOf(merged) > FileSystemLimits.ExtendedAttributesBytesMax
            ? FileStatus.ExtendedAttributesTooLarge
            : FileStatus.Ok;
    }
}
