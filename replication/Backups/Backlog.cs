using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>
/// The slices that the volume has and the chain lacks. It follows the journal that is sent, so a minute costs in proportion to its changes.
/// Slices of checkpoints are not in it: a chain needs only its base.
/// </summary>
internal sealed class Backlog(IBackupSource source, Catalog catalog)
{
    private const int PageSlices = 4096;

    private List<ulong> _checkpoints = [];

    /// <summary>The bytes of all slices that the journal has added.</summary>
    public long AddedBytes { get; private set; }

    /// <summary>How many rows of slices the journal has changed.</summary>
    public long Changes { get; private set; }

    /// <summary>
    /// All rows of slices, a page at a time. The pages are of different moments. They give an exact state together with the journal from
    /// before the first page until after the last.
    /// </summary>
    public IEnumerable<WantedSlice> ScanVolume(CancellationToken cancellation)
    {
        var page = new List<WantedSlice>();
        do
        {
            cancellation.ThrowIfCancellationRequested();
            ReadPage(page);
            foreach (var slice in page) yield return slice;
        }
        while (page.Count == PageSlices);
    }

    /// <summary>Begins again with what the volume has now. The journal must follow.</summary>
    public void Rescan(CancellationToken cancellation)
    {
        catalog.Clear(CatalogRows.WantedKind);
        foreach (var slice in ScanVolume(cancellation)) Want(slice);
        catalog.Apply();
        _checkpoints = [];
    }

    public void Follow(JournalEntry entry)
    {
        if (entry.Type != JournalEntryType.Transaction) return;
        for (var rows = TransactionRecord.ReadRows(entry.Payload.Span); rows.MoveNext();)
        {
            if (rows.Change == RowChange.OldValue || !SystemRows.TryReadLiveSliceKey(rows.Key, out var id)) continue;
            Changes++;
            if (WantedSlice.Read(rows.Key, rows.Value) is not { } slice) catalog.Changes.Delete(CatalogRows.WantedKind, id);
            else if (Want(slice) && slice.Death == 0) AddedBytes += slice.Slice.Length;
        }

        catalog.ApplyIfFull();
    }

    /// <summary>To be called when the journal was followed to the goal.</summary>
    public void Reach(Goal goal)
    {
        foreach (var slice in goal.Checkpoints.ExceptBy(_checkpoints, one => one.Position.Index).SelectMany(one => one.AllSlices))
        {
            catalog.Changes.Delete(CatalogRows.WantedKind, slice.Id);
            catalog.ApplyIfFull();
        }

        catalog.Apply();
        _checkpoints = goal.Checkpoints.ConvertAll(one => one.Position.Index);
    }

    public PointContent Count(Goal goal, IEnumerable<SliceRef> missingBase)
    {
        var (missing, later, lost, historyFrom) = (0L, 0L, 0L, 0u);
        foreach (var wanted in catalog.Wanted)
        {
            if (goal.Requires(wanted)) missing += wanted.Slice.Length;
            else if (wanted.State == WantedState.Lost) lost += wanted.Slice.Length;
            else later += wanted.Slice.Length;
            if (wanted.State != WantedState.Packed) historyFrom = Math.Max(historyFrom, wanted.Death);
        }

        return new PointContent
        {
            MissingBaseBytes = missingBase.Sum(slice => (long)slice.Length),
            MissingBytes = missing,
            LaterBytes = later,
            LostBytes = lost,
            HistoryFrom = historyFrom,
        };
    }

    private bool Want(WantedSlice slice)
    {
        if (catalog.Find(slice.Slice) is not null) return false;
        catalog.Changes.Put(slice);
        catalog.ApplyIfFull();
        return true;
    }

    // Replaces a page by the next one.
    private void ReadPage(List<WantedSlice> page)
    {
        Span<byte> key = stackalloc byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(page is [.., var last] ? last.Slice.Id.Next() : default, key);
        page.Clear();
        using var rows = source.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(key); more && page.Count < PageSlices; more = cursor.MoveNext())
        {
            if (WantedSlice.Read(cursor.Key, cursor.Value) is not { } slice) break;
            page.Add(slice);
        }
    }
}
