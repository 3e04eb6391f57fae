using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Removes some entries of an unnamed directory, and the directory when it is empty. Its subdirectories become unnamed too, and are removed
/// separately.
/// </summary>
internal sealed class RemoveDetachedMutation(VolumeContext volume, InodeId directory) : Mutation
{
    private const int EntriesMax = 250;

    /// <summary>Long ACLs in tombstones, and files with many streams, must not make the mutation too large.</summary>
    private const int TombstoneBytesMax = 256 << 10;

    private const int FilesMax = 500;

    /// <summary>True when the directory was removed.</summary>
    public bool Done { get; private set; }

    /// <summary>The files and streams that the last run has removed.</summary>
    public IReadOnlyList<ulong> Destroyed { get; private set; } = [];

    /// <summary>The last number that it got from <see cref="PendingRemovals"/>.</summary>
    public long RemovalNumber { get; private set; }

    public override bool FreesSpace => true;

    public override void Execute(MutationContext context)
    {
        Destroyed = [];
        Done = !InodeRows.TryGet(context, directory, out var inode) || (inode.Flags & InodeFlags.IsUnnamed) == 0;
        if (Done || volume.Opens.IsOpen(directory) || context.TryGet(RowKeys.RestoreJob, out _))
        {
            Done = true;
            return;
        }

        var (removal, bytes) = (new InodeRemoval(context), 0);
        foreach (var (name, link) in InodeRows.ListEntries(context, directory.Number, EntriesMax))
        {
            InodeRows.Unlink(context, directory.Number, ref inode, name, link);
            bytes += Drop(context, removal, link.Inode);
            if (bytes > TombstoneBytesMax || removal.Files.Count > FilesMax) break;
        }

        Done = inode.Entries == 0;
        if (Done) removal.Remove(directory.Number, ref inode);
        else InodeRows.Put(context, directory.Number, inode);
        Destroyed = removal.Files;
    }

    /// <returns>The bytes of the tombstone.</returns>
    private int Drop(MutationContext context, InodeRemoval removal, ulong number)
    {
        if (!InodeRows.TryGet(context, number, out var inode))
            throw new InvalidDataException("A directory entry refers to a missing inode.");
        if (!inode.IsDirectory && --inode.Links > 0)
        {
            InodeRows.Put(context, number, inode);
            return 0;
        }

        var bytes = Tombstone.Put(context, number, inode, directory.Number, [], []);
        var id = new InodeId(number, inode.Generation);
        RemovalNumber = volume.Opens.Removals.Add(id);
        if (inode.IsDirectory || volume.Opens.IsOpen(id)) UnnamedInodes.Keep(context, number, ref inode);
        else removal.Remove(number, ref inode);
        return bytes;
    }
}
