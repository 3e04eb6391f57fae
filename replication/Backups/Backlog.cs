using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>
/// The slices that the volume has and the chain lacks. It follows the journal that is sent, so a minute costs in proportion to its changes.
/// Slices of checkpoints are not in it: a chain needs only its base.
/// </summary>
internal sealed class Backlog(IBackupSource source, Catalog catalog, BackupRules rules)
{
    private const int PageSlices = 4096;

    private readonly BacklogRanges _ranges = new(catalog);
    private List<ulong> _checkpoints = [];

    /// <summary>Only for a wrong rule.</summary>
    private SliceId _highest, _highestAtGoal;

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

    /// <summary>Begins again with what the volume has now. The journal must follow. Rows that are right are not written again.</summary>
    public void Rescan(CancellationToken cancellation)
    {
        catalog.Apply();
        using var known = catalog.Wanted.GetEnumerator();
        var hasKnown = known.MoveNext();
        foreach (var slice in ScanUnplaced(cancellation))
        {
            for (; hasKnown && known.Current.Slice.Id < slice.Slice.Id; hasKnown = known.MoveNext()) Remove(known.Current.Slice.Id);
            if (!hasKnown || known.Current != slice) Put(slice);
            if (hasKnown && known.Current.Slice.Id == slice.Slice.Id) hasKnown = known.MoveNext();
        }

        for (; hasKnown; hasKnown = known.MoveNext()) Remove(known.Current.Slice.Id);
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
            if (WantedSlice.Read(rows.Key, rows.Value) is not { } slice) Remove(id);
            else if (Want(slice) && slice.Death == 0) AddedBytes += slice.Slice.Length;
        }
    }

    /// <summary>To be called when the journal was followed to the goal.</summary>
    public void Reach(Goal goal)
    {
        foreach (var slice in goal.Checkpoints.ExceptBy(_checkpoints, one => one.Position.Index).SelectMany(one => one.AllSlices))
            Remove(slice.Id);
        catalog.Apply();
        _highestAtGoal = _highest;
        _checkpoints = goal.Checkpoints.ConvertAll(one => one.Position.Index);
    }

    public PointContent Count(Goal goal, IEnumerable<SliceRef> missingBase) =>
        _ranges.Count(goal) with { MissingBaseBytes = missingBase.Sum(slice => (long)slice.Length) };

    /// <inheritdoc cref="BacklogRanges.Read(Goal, bool)"/>
    public IEnumerable<WantedSlice> Read(Goal goal, bool areRequired) => _ranges.Read(goal, areRequired);

    public void Put(WantedSlice slice)
    {
        _ranges.NoteChange(slice.Slice.Id);
        catalog.Put(slice);
        catalog.ApplyIfFull();
    }

    public void Remove(SliceId slice)
    {
        _ranges.NoteChange(slice);
        catalog.DeleteWanted(slice);
        catalog.ApplyIfFull();
    }

    private bool Want(WantedSlice slice)
    {
        if (catalog.Find(slice.Slice) is not null || !rules.LooksUpLowerIds && slice.Slice.Id < _highestAtGoal) return false;
        if (slice.Slice.Id > _highest) _highest = slice.Slice.Id;
        Put(slice);
        return true;
    }

    // Both lists are in the order of the ids.
    private IEnumerable<WantedSlice> ScanUnplaced(CancellationToken cancellation)
    {
        using var placed = catalog.Placed.GetEnumerator();
        var hasPlaced = placed.MoveNext();
        foreach (var live in ScanVolume(cancellation))
        {
            while (hasPlaced && placed.Current.Slice.Id < live.Slice.Id) hasPlaced = placed.MoveNext();
            if (!hasPlaced || !catalog.IsSame(placed.Current.Slice, live.Slice)) yield return live;
        }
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
