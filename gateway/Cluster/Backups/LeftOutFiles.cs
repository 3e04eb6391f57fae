using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Backups;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Backups;

/// <summary>
/// Removes the files whose content a point has left out from a volume that is being restored. They could never be read, and the nodes
/// would wait for their slices for good.
/// </summary>
internal sealed class LeftOutFiles(BackupSlices slices, TimeProvider time)
{
    /// <summary>They share the flushes of the journal.</summary>
    private const int RemovalsAtOnce = 256;

    public long Removed { get; private set; }

    /// <summary>False if the store has refused a change.</summary>
    public async Task<bool> RemoveAsync(IVolumeStore store, CancellationToken cancellation)
    {
        List<ulong> tops;
        List<CloneRange> clones;
        using (var rows = store.OpenSnapshot()) (tops, clones) = (BackupExclusionRows.List(rows), CloneRange.List(rows));
        clones.RemoveAll(clone => !IsLeftOut(store, clone.Source.Number));
        if (await store.ExecuteAsync(new AbandonClones(clones), cancellation) != StoreOutcome.Ok) return false;

        var options = new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero };
        await using var tree = await FileTree.OpenAsync(store, options, time, NullLogger.Instance, cancellation: cancellation);
        var names = tops.SelectMany(top => TreeWalk.Below(top, store, null, directory => !tops.Contains(directory), cancellation));
        foreach (var some in names.Where(name => IsLeftOut(store, name.Link.Inode)).Chunk(RemovalsAtOnce))
        {
            var results = await Task.WhenAll(some.Select(
                one => tree.Names.RemoveAsync(tree.Paths.IdOf(one.Directory), one.Name, Caller.Root, null, cancellation).AsTask()));
            if (!Array.TrueForAll(results, result => result.Status == FileStatus.Ok)) return false;
            Removed += some.Length;
        }

        // Large files give their slices up in steps.
        while (FindUnreclaimed(store) is { } number)
        {
            if (await store.ExecuteAsync(new ReclaimMutation(tree.Mutations.Volume.Authors, number), cancellation) != StoreOutcome.Ok)
                return false;
        }

        return true;
    }

    private static ulong? FindUnreclaimed(IVolumeStore store)
    {
        using var rows = store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        return cursor.Seek([RowKeys.ReclaimPrefix]) && cursor.Key[0] == RowKeys.ReclaimPrefix ? RowKeys.FirstNumber(cursor.Key) : null;
    }

    private bool IsLeftOut(IVolumeStore store, ulong number)
    {
        using var rows = store.OpenSnapshot();
        return InodeRows.TryGet(rows, number, out var inode) && !inode.IsDirectory
            && FileExtents.SlicesOf(rows, number, inode).Any(slices.IsLeftOut);
    }

    /// <summary>A clone from a file without content cannot be finished. Its target keeps the part that is in the backup.</summary>
    private sealed class AbandonClones(List<CloneRange> clones) : Mutation
    {
        public override void Execute(MutationContext context) => clones.ForEach(clone => clone.Delete(context));
    }
}
