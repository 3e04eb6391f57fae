using Gateway.FileSystem.Authors;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>Deletes the tombstones and former names that neither the window nor a snapshot needs. Not thread-safe.</summary>
/// <param name="holdersMax">So many last inodes of needed names are remembered. If there are more, any inode counts as one.</param>
internal sealed class TombstoneSweep(IVolumeStore store, TimeProvider clock, int holdersMax = 1 << 18)
{
    private const int RowsPerPage = 1000;

    /// <summary>A sweep reads all these rows. The pause after it is at least this many times its duration.</summary>
    private const int PauseFactor = 20;

    private static readonly TimeSpan DefaultPause = TimeSpan.FromMinutes(10);

    /// <summary>Each row that stays adds this to the pause, which limits the average rate of reads.</summary>
    private static readonly TimeSpan PausePerRow = TimeSpan.FromMilliseconds(20);

    private (uint Floor, int Snapshots, uint Newest)? _swept;
    private long _keptRows;
    private long _endedAt = clock.GetTimestamp();
    private TimeSpan _took;

    public async Task RunAsync(CancellationToken stopping)
    {
        var (began, pause) = (clock.GetTimestamp(), clock.GetElapsedTime(_endedAt));
        if (pause < _took * PauseFactor) return;

        uint floor;
        List<Snapshot> snapshots;
        using (var rows = store.OpenSnapshot())
        {
            var isKept = rows.TryGet(HistoryRow.Key, out var history);
            if (isKept && (pause < DefaultPause || pause < _keptRows * PausePerRow) && !store.Space.IsNearlyFull) return;
            (floor, snapshots) = (isKept ? HistoryRow.Read(history).Floor : uint.MaxValue, Snapshot.ReadAll(rows));
        }

        // Without history the floor is always the same, but the history may have been enabled in between.
        var state = (floor, snapshots.Count, snapshots.LastOrDefault()?.Number ?? 0);
        if (state == _swept && (floor != uint.MaxValue || !HasRows())) return;

        // Names come first: the last inode of a name is needed as long as the name is.
        var holders = new HashSet<ulong>();
        _keptRows = 0;
        var isDone = await SweepAsync(RowKeys.FormerNamePrefix, floor, snapshots, holders, stopping)
            && await SweepAsync(RowKeys.TombstonePrefix, floor, snapshots, holders, stopping);
        (_swept, _endedAt, _took) = (isDone ? state : null, clock.GetTimestamp(), clock.GetElapsedTime(began));
    }

    private static Found Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key[0] == RowKeys.FormerNamePrefix)
        {
            var (gone, holder) = FormerNameRows.Read(value);
            return new Found(key.ToArray(), gone, holder, IsDirectory: false);
        }

        var tombstone = new Tombstone(value);
        return new Found(key.ToArray(), tombstone.Gone, RowKeys.FirstNumber(key), Inode.Read(tombstone.InodeRow).IsDirectory);
    }

    private bool HasRows()
    {
        using var rows = store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        return cursor.Seek([RowKeys.FormerNamePrefix]) && cursor.Key[0] == RowKeys.FormerNamePrefix;
    }

    private async Task<bool> SweepAsync(
        byte kind, uint floor, List<Snapshot> snapshots, HashSet<ulong> holders, CancellationToken stopping)
    {
        for (byte[]? next = [kind]; next is not null;)
        {
            var page = ReadPage(kind, floor, ref next);

            // Any directory may be the last parent of a file in a snapshot.
            var keepsAny = holders.Count == holdersMax;
            if (kind == RowKeys.TombstonePrefix && snapshots is [var oldest, ..])
                page.RemoveAll(row => holders.Contains(row.Inode) || ((row.IsDirectory || keepsAny) && oldest.Number < row.Gone));
            if (stopping.IsCancellationRequested || !TryKeepForSnapshots(page, snapshots, holders)) return false;
            if (page.Count > 0 && await store.ExecuteAsync(new Removal(page), CancellationToken.None) != StoreOutcome.Ok) return false;
            _keptRows -= page.Count;
        }

        return true;
    }

    /// <summary>The rows of a page that the window does not need.</summary>
    private List<Found> ReadPage(byte kind, uint floor, ref byte[]? next)
    {
        var page = new List<Found>();
        using var rows = store.OpenSnapshot();
        using var cursor = rows.OpenCursor();

        // If the history was enabled meanwhile, its rows are needed.
        floor = Math.Min(floor, HistoryRow.Find(rows)?.Floor ?? Moment.FindPresent(rows).Number);
        var more = cursor.Seek(next);
        for (var count = 0; more && cursor.Key[0] == kind && count < RowsPerPage; count++, more = cursor.MoveNext())
        {
            if (Read(cursor.Key, cursor.Value) is var row && row.Gone <= floor) page.Add(row);
            _keptRows++;
        }

        next = more && cursor.Key[0] == kind ? cursor.Key.ToArray() : null;
        return page;
    }

    /// <summary>Removes the rows from a page whose inode or name is in a snapshot. False if a snapshot cannot be read now.</summary>
    private bool TryKeepForSnapshots(List<Found> page, List<Snapshot> snapshots, HashSet<ulong> holders)
    {
        foreach (var snapshot in Enumerable.Reverse(snapshots).Where(one => page.Exists(row => one.Number < row.Gone)))
        {
            store.OpenHistory(PointInTime.Of(snapshot).Moment, out var opened);
            using var rows = opened;
            if (rows is null) return false;

            page.RemoveAll(row =>
            {
                var isName = row.Key[0] == RowKeys.FormerNamePrefix;
                var isNeeded = snapshot.Number < row.Gone
                    && rows.TryGet([isName ? RowKeys.NamePrefix : RowKeys.InodePrefix, .. row.Key.AsSpan(1)], out _);
                if (isNeeded && isName && holders.Count < holdersMax) holders.Add(row.Inode);
                return isNeeded;
            });
        }

        return true;
    }

    private readonly record struct Found(byte[] Key, uint Gone, ulong Inode, bool IsDirectory);

    private sealed class Removal(List<Found> page) : Mutation
    {
        public override bool FreesSpace => true;

        public override void Execute(MutationContext context)
        {
            foreach (var row in page)
            {
                // The name may have been removed again since.
                if (context.TryGet(row.Key, out var value) && Read(row.Key, value).Gone == row.Gone) context.Delete(row.Key);
                if (row.Key[0] == RowKeys.TombstonePrefix) Authorship.Forget(context, row.Inode);
            }
        }
    }
}
