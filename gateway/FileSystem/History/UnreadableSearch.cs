using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.History;

/// <summary>
/// Finds the files whose extents refer to slices that were freed or cannot be read: in the present, the snapshots and the window. It reads
/// each extent and each old value once, however many snapshots there are. Not thread-safe.
/// </summary>
/// <remarks>The volume changes meanwhile. So each finding is confirmed in the view that a client would read.</remarks>
/// <param name="unreadable">Slices of which too few copies could be read.</param>
internal sealed class UnreadableSearch(IVolumeStore store, IReadOnlySet<SliceId> unreadable, CancellationToken cancellation)
{
    /// <summary>Beyond so many, only the first file of each snapshot is named.</summary>
    public const int FilesMax = 1000;

    private const int RowsPerPage = 10_000;

    private static readonly Reader Present = new(null, IsPresent: true);
    private static readonly Reader Window = new(null, IsPresent: false);

    private readonly List<UnreadableFile> _found = [];
    private readonly HashSet<(Reader Reader, ulong Inode)> _named = [];
    private readonly HashSet<Reader> _affected = [];
    private List<Snapshot> _snapshots = [];

    public IReadOnlyList<UnreadableFile> Found => _found;

    /// <summary>Searches the present content of some inodes.</summary>
    public void SearchInodes(IEnumerable<ulong> inodes)
    {
        foreach (var inode in inodes) SearchPresent(RowKeys.One(RowKeys.ExtentPrefix, inode));
    }

    /// <summary>Searches the present, all snapshots and the window.</summary>
    public void SearchAll()
    {
        HistoryRow? history;
        using (var rows = store.OpenSnapshot()) (history, _snapshots) = (HistoryRow.Find(rows), Snapshot.ReadAll(rows));

        // In this order, because a row that changes meanwhile becomes an old value.
        SearchPresent([RowKeys.ExtentPrefix]);
        if (history is not null) SearchOldValues();
    }

    private void SearchPresent(byte[] prefix)
    {
        for (var next = prefix; next is not null;)
        {
            cancellation.ThrowIfCancellationRequested();
            using var rows = store.OpenSnapshot();
            using var cursor = rows.OpenCursor();
            var more = cursor.Seek(next);
            for (var count = 0; more && cursor.Key.StartsWith(prefix) && count < RowsPerPage; count++, more = cursor.MoveNext())
            {
                var (inode, extent) = Read(cursor.Key, cursor.Value);
                if (CanRead(rows, extent) || !IsWanted(Present, inode)) continue;
                Confirm(Present, rows, inode, extent.End);
                ConfirmInSnapshots(inode, extent.End, 0, uint.MaxValue);
            }

            next = more && cursor.Key.StartsWith(prefix) ? cursor.Key.ToArray() : null;
        }
    }

    private void SearchOldValues()
    {
        using var oldest = OpenOldest();
        using var rows = store.OpenSnapshot();
        if (oldest is null || HistoryRow.Find(rows) is not { } history) return;

        var named = new SnapshotTable(_snapshots);
        oldest.VisitOldValues([RowKeys.ExtentPrefix], (key, value, from, before) =>
        {
            cancellation.ThrowIfCancellationRequested();
            if (before <= history.Floor && !named.HasAny(from, before)) return;
            var (inode, extent) = Read(key, value);
            if (CanRead(rows, extent)) return;

            ConfirmInSnapshots(inode, extent.End, from, before);
            if (before <= history.Floor || DroppedSlices.Contains(rows, extent.Slice.Id)) return;
            if (WindowView.WasExcluded(oldest, inode, before - 1)) return;

            // Extents outlast the removal of a large file. So its last moment may not have the file.
            ConfirmAt(Window, new Moment(0, Math.Max(from, history.Floor), 0, history.FloorRun), inode, extent.End);
            ConfirmAt(Window, new Moment(0, before - 1, 0, history.FloorRun), inode, extent.End);
        });
    }

    // The view that has the most old values. Notes those that lack some.
    private IHistoryView? OpenOldest()
    {
        IHistoryView? oldest = null;
        foreach (var named in _snapshots)
        {
            if (Open(new Reader(named.Name, IsPresent: false), PointInTime.Of(named).Moment, out oldest) != StoreOutcome.Ok) continue;
            if (named.Run <= FindFloor()?.Run) return oldest;
            oldest!.Dispose();
            break;
        }

        // The floor may move before the view is open.
        while (FindFloor() is { } floor)
        {
            if (Open(Window, floor, out oldest) != StoreOutcome.Pruned) return oldest;
        }

        return null;
    }

    private Moment? FindFloor()
    {
        using var rows = store.OpenSnapshot();
        return HistoryRow.Find(rows) is { } history ? new Moment(0, history.Floor, 0, history.FloorRun) : null;
    }

    private StoreOutcome Open(Reader reader, Moment moment, out IHistoryView? view)
    {
        var outcome = store.OpenHistory(moment, out var rows);
        view = (IHistoryView?)rows;
        if (outcome == StoreOutcome.Unavailable && _named.Add((reader, 0)))
            _found.Add(new UnreadableFile(reader.Snapshot, IsPresent: false, "", default, IsFreed: false));
        return outcome;
    }

    private void ConfirmInSnapshots(ulong inode, long end, uint from, uint before)
    {
        foreach (var named in _snapshots.Where(named => named.Number >= from && named.Number < before))
            ConfirmAt(new Reader(named.Name, IsPresent: false), PointInTime.Of(named).Moment, inode, end);
    }

    private void ConfirmAt(Reader reader, Moment moment, ulong inode, long end)
    {
        if (!IsWanted(reader, inode) || Open(reader, moment, out var view) != StoreOutcome.Ok) return;
        using (view) Confirm(reader, view!, inode, end);
    }

    // Extents beyond the size, or without an inode, are waiting to be freed.
    private void Confirm(Reader reader, IRowReader rows, ulong number, long end)
    {
        if (!ExtentRows.TryGet(rows, number, end, out var extent) || CanRead(rows, extent)) return;
        if (!InodeRows.TryGet(rows, number, out var inode) || extent.Start >= inode.Size) return;
        if (reader == Window && DroppedSlices.Contains(rows, extent.Slice.Id)) return;

        _named.Add((reader, number));
        if (!reader.IsPresent && !HasRow(rows, extent) && WasLeftOut(rows, number)) return;
        _affected.Add(reader);
        var path = InodePath.Of(rows, number);
        _found.Add(new UnreadableFile(reader.Snapshot, reader.IsPresent, path, extent.Slice.Id, !HasRow(rows, extent)));
    }

    // A restored site has never had the content that its backup left out.
    private bool WasLeftOut(IRowReader past, ulong number)
    {
        using var rows = store.OpenSnapshot();
        return BackupExclusionRows.IsWithin(past, number, BackupExclusionRows.Find(rows) ?? []);
    }

    private bool IsWanted(Reader reader, ulong inode) =>
        _found.Count < FilesMax ? !_named.Contains((reader, inode)) : !_affected.Contains(reader);

    private bool CanRead(IRowReader rows, in Extent extent) =>
        extent.IsInline || HasRow(rows, extent) && !unreadable.Contains(extent.Slice.Id);

    private static bool HasRow(IRowReader rows, in Extent extent) =>
        SystemRows.TryFindLiveSlice(rows, extent.Slice.Id, out var slice) && slice == extent.Slice;

    private static (ulong Inode, Extent Extent) Read(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        (RowKeys.FirstNumber(key), Extent.Read((long)RowKeys.SecondNumber(key), value));

    private readonly record struct Reader(string? Snapshot, bool IsPresent);
}
