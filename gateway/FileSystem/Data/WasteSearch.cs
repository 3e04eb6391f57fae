using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Versions before 0.7 did not count what was overwritten. This reads all extents once, a page in each round, and makes the files due for
/// cleaning that may have thin slices. A row keeps its position, unless the volume has less than one page and no such file.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class WasteSearch(IVolumeStore store, int extentsPerRound)
{
    private const byte Version = 1;

    private bool _hasEnded;

    public async Task RunRoundAsync(CancellationToken cancellation)
    {
        if (_hasEnded) return;
        var (files, next, hasRow) = await Task.Run(ReadPage, cancellation);
        var step = new Step(files, hasRow || files.Count > 0 || next is not [] ? [Version, .. next] : null);
        _hasEnded = (step.IsEmpty || await store.ExecuteAsync(step, cancellation) == StoreOutcome.Ok) && next is [];
    }

    // The next key is empty at the end.
    private (HashSet<ulong> Files, byte[] Next, bool HasRow) ReadPage()
    {
        using var rows = store.OpenSnapshot();
        var hasRow = rows.TryGet(RowKeys.WasteSearch, out var row);
        if (row is [_]) return ([], [], false);
        using var cursor = rows.OpenCursor();
        var (files, left) = (new HashSet<ulong>(), extentsPerRound);
        for (var more = cursor.Seek(hasRow ? row[1..] : [RowKeys.ExtentPrefix]); more && cursor.Key[0] == RowKeys.ExtentPrefix; left--)
        {
            if (left == 0) return (files, cursor.Key.ToArray(), hasRow);
            var (file, extent) = (RowKeys.FirstNumber(cursor.Key), Extent.Read((long)RowKeys.SecondNumber(cursor.Key), cursor.Value));
            var isFound = CleaningPass.MayMove(extent) && files.Add(file);
            more = isFound ? cursor.Seek(RowKeys.Extent(new byte[RowKeys.TwoNumbersBytes], file + 1, 0)) : cursor.MoveNext();
        }

        return (files, [], hasRow);
    }

    private sealed class Step(HashSet<ulong> files, byte[]? position) : Mutation
    {
        public bool IsEmpty => files.Count == 0 && position is null;

        public override void Execute(MutationContext context)
        {
            foreach (var file in files)
            {
                if (InodeRows.TryGet(context, file, out var inode)) Churn.MakeDue(context, file, inode);
            }

            if (position is not null) context.Put(RowKeys.WasteSearch, position);
        }
    }
}
