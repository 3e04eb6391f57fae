using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Unnamed directories and their content, left over by a restore. The background work removes them while no restore runs, even after a
/// restart. Thread-safe.
/// </summary>
internal sealed class DetachedTrees(IVolumeStore store, MutationRunner mutations)
{
    private const int InodesPerRead = 256;

    /// <summary>Removes the trees that are not open.</summary>
    public async Task RemoveAsync(CancellationToken stopping)
    {
        foreach (var directory in Find())
        {
            RemoveDetachedMutation removal;
            do
            {
                if (stopping.IsCancellationRequested) return;
                removal = new RemoveDetachedMutation(mutations.Volume, directory);
                if ((await mutations.RunAsync(removal, CancellationToken.None)).Status != FileStatus.Ok) return;
            }
            while (!removal.Done);
        }
    }

    private List<InodeId> Find()
    {
        var found = new List<InodeId>();
        using var rows = store.OpenSnapshot();
        for (ulong last = 0; found.Count < InodesPerRead;)
        {
            var numbers = UnnamedInodes.List(rows, last, InodesPerRead);
            foreach (var number in numbers)
            {
                last = number;
                if (!InodeRows.TryGet(rows, number, out var inode) || !inode.IsDirectory) continue;
                var directory = new InodeId(number, inode.Generation);
                if (!mutations.Volume.Opens.IsOpen(directory)) found.Add(directory);
            }

            if (numbers.Count < InodesPerRead) break;
        }

        return found;
    }
}
