using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Removes an inode without a name, unless it is open. <c>DetachedTrees</c> removes directories with entries,
/// and those that a running restore may still need.
/// </summary>
internal sealed class EndUnnamedMutation(VolumeContext volume, InodeId id) : TreeMutation(volume, Caller.Root, null, finishes: true)
{
    protected override bool Frees => true;

    protected override ChangeResult Run(MutationContext context)
    {
        if (InodeRows.TryGet(context, id, out var inode)
            && (inode.Flags & InodeFlags.IsUnnamed) != 0
            && !(inode.IsDirectory && (inode.Entries > 0 || context.TryGet(RowKeys.RestoreJob, out _)))
            && TryBeginRemoval(id))
        {
            Destroy(context, id.Number, inode);
        }

        return new ChangeResult { Status = FileStatus.Ok };
    }
}
