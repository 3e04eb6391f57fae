using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>
/// Lists slices in the catalog without sending them, and takes that back when a file that is backed up needs one (ADR 71). It follows the
/// journal, so a minute costs in proportion to its changes.
/// </summary>
internal sealed class LeftOutSlices(
    IBackupSource source, Catalog catalog, Backlog backlog, CatalogWriter frames, PackWriter packs, BackupOptions options) : IDisposable
{
    private readonly HashSet<SliceId> _born = [];
    private readonly List<RowVerdict> _verdicts = [];

    /// <summary>Those of the goal, while its journal is followed. Later rows could show a file in another place.</summary>
    private (IRowSnapshot Rows, IContentFilter Filter)? _goal;

    /// <summary>As of the last goal: the volume has, or had, a directory that is left out.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>The journal since the last goal has changed what is left out. Only a new chain looks at all slices again.</summary>
    public bool NeedsChain { get; private set; }

    /// <summary>Takes the present as the goal, and judges by its rows until <see cref="Dispose"/>.</summary>
    public Goal ReadGoal(DateTimeOffset now)
    {
        Dispose();
        var rows = source.OpenSnapshot();
        try
        {
            var goal = Goal.Read(rows, now);
            if (options.Filter(rows) is { } filter) _goal = (rows, filter);
            (IsUsed, NeedsChain) = (_goal is not null, false);
            return goal;
        }
        finally
        {
            if (_goal is null) rows.Dispose();
        }
    }

    /// <summary>To be called before the backlog follows the entry.</summary>
    public async ValueTask FollowAsync(JournalEntry entry, CancellationToken cancellation)
    {
        if (_goal is not var (rows, filter) || entry.Type != JournalEntryType.Transaction) return;
        Read(entry, filter);
        foreach (var slice in _verdicts.Select(verdict => verdict.LeftOut).OfType<SliceRef>().Where(slice => _born.Remove(slice.Id)))
        {
            if (catalog.Find(slice) is not null) continue;
            await frames.AddAsync(LeaveOut(slice), cancellation);
            catalog.Apply();
        }

        foreach (var slice in _verdicts.SelectMany(verdict => verdict.Needed ?? []))
        {
            cancellation.ThrowIfCancellationRequested();
            if (catalog.Find(slice) is { IsNowhere: true }) await frames.AddAsync(TakeBack(slice, rows), cancellation);
        }
    }

    /// <summary>For a new chain, once the journal was followed to the goal. The caller writes the whole catalog.</summary>
    public void Survey(CancellationToken cancellation)
    {
        catalog.Apply();
        foreach (var slice in _goal?.Filter.ListLeftOut(cancellation) ?? [])
        {
            if (catalog.Find(slice) is null) LeaveOut(slice);
        }
    }

    /// <summary>Releases the rows of the goal. It can be used again.</summary>
    public void Dispose()
    {
        _goal?.Rows.Dispose();
        _goal = null;
    }

    private void Read(JournalEntry entry, IContentFilter filter)
    {
        _born.Clear();
        _verdicts.Clear();
        for (var rows = TransactionRecord.ReadRows(entry.Payload.Span); rows.MoveNext();)
        {
            if (rows.Change != RowChange.Put) continue;
            if (WantedSlice.Read(rows.Key, rows.Value) is { Death: 0 } live) _born.Add(live.Slice.Id);
            else if (filter.Judge(rows.Key, rows.Value) is var verdict && verdict != default) _verdicts.Add(verdict);
        }

        NeedsChain |= _verdicts.Exists(verdict => verdict.ChangesRule);
    }

    private PlacedSlice LeaveOut(SliceRef slice)
    {
        var row = new PlacedSlice(slice, packs.Nowhere);
        catalog.Put(row);
        backlog.Remove(slice.Id);
        return row;
    }

    // The frames of a catalog only put rows. One with another length does not count.
    private PlacedSlice TakeBack(SliceRef slice, IRowReader rows)
    {
        var row = new PlacedSlice(new SliceRef(slice.Id, 0, 0), packs.Nowhere);
        Span<byte> key = stackalloc byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(slice.Id, key);
        catalog.Put(row);
        if (rows.TryGet(key, out var value) && WantedSlice.Read(key, value) is { } wanted) backlog.Put(wanted);
        catalog.Apply();
        return row;
    }
}
