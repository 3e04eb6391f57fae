using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Removes some entries of an unnamed directory, and the directory when it is empty. Its subdirectories become unnamed too, and are removed
/// separately.
/// </summary>
internal sealed class RemoveDetachedMutation(VolumeContext volume, InodeId directory) : TreeMutation(volume, Caller.Root, null)
{
    private const int EntriesMax = 250;

    /// <summary>Long ACLs in tombstones, and files with many streams, must not make the mutation too large.</summary>
    private const int TombstoneBytesMax = 256 << 10;

    private const int FilesMax = 500;

    /// <summary>True when the directory was removed, or must stay for now.</summary>
    public bool Done { get; private set; }

    protected override bool Frees => true;

    protected override ChangeResult Run(MutationContext context)
    {
        Done = !InodeRows.TryGet(context, directory, out var inode) || (inode.Flags & InodeFlags.IsUnnamed) == 0
            || Volume.Opens.IsOpen(directory) || context.TryGet(RowKeys.RestoreJob, out _)
            || RemoveSome(context, inode);
        return new ChangeResult { Status = FileStatus.Ok };
    }

    /// <summary>True if that was all.</summary>
    private bool RemoveSome(MutationContext context, Inode inode)
    {
        var bytes = 0;
        foreach (var (name, link) in InodeRows.ListEntries(context, directory.Number, EntriesMax))
        {
            InodeRows.Unlink(context, directory.Number, ref inode, name, link);
            bytes += Drop(context, link.Inode);
            if (bytes > TombstoneBytesMax || Destroyed.Count > FilesMax) break;
        }

        if (inode.Entries == 0) Destroy(context, directory.Number, inode);
        else InodeRows.Put(context, directory.Number, inode);
        return inode.Entries == 0;
    }

    /// <returns>The bytes of the tombstone.</returns>
    private int Drop(MutationContext context, ulong number)
    {
        if (!InodeRows.TryGet(context, number, out var inode))
            throw new InvalidDataException("A directory entry refers to a missing inode.");
        if (!inode.IsDirectory && --inode.Links > 0)
        {
            InodeRows.Put(context, number, inode);
            return 0;
        }

        var bytes = Tombstone.Put(context, number, inode, directory.Number, [], []);
        if (!inode.IsDirectory && TryBeginRemoval(new InodeId(number, inode.Generation))) Destroy(context, number, inode);
        else UnnamedInodes.Keep(context, number, ref inode);
        return bytes;
    }
}
