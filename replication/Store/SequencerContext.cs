using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>
/// The overlay over the committed rows, as one mutation after another sees and changes it. Sequencer only.
/// </summary>
internal sealed class SequencerContext(IRowStore rows, Overlay overlay, MomentClock moments, ulong epoch) : StoreContext(moments)
{
    private readonly List<MergedCursor> _cursors = [];
    private IRowSnapshot? _committed;
    private TransactionBatch _batch = null!;

    /// <summary>Null after a snapshot has changed.</summary>
    private SnapshotTable? _snapshots;
    private SliceId? _highestMark;

    /// <summary>Null after it has changed.</summary>
    private HistoryProtection? _protection;

    public override ulong Epoch => epoch;

    private IRowSnapshot Committed => _committed ??= rows.OpenSnapshot();

    public void Fill(TransactionBatch batch) => _batch = batch;

    /// <summary>Closes what the mutation left open.</summary>
    public void End()
    {
        foreach (var cursor in _cursors) cursor.Dispose();
        _cursors.Clear();
    }

    /// <summary>Before the committed rows change: the next mutation looks at them again.</summary>
    public void ReleaseCommitted()
    {
        _committed?.Dispose();
        _committed = null;
    }

    public override bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var row = overlay.Find(key);
        if (row is null) return Committed.TryGet(key, out value);
        value = row.IsDeleted ? default : row.Value;
        return !row.IsDeleted;
    }

    public override IRowCursor OpenCursor()
    {
        var cursor = new MergedCursor(overlay.Order, Committed.OpenCursor());
        _cursors.Add(cursor);
        return cursor;
    }

    protected override void PutRow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => Change(RowChange.Put, key, value);

    protected override void DeleteRow(ReadOnlySpan<byte> key) => Change(RowChange.Delete, key, default);

    protected override void KeepOldRow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        _batch.Add(RowChange.OldValue, key, value);

    protected override bool IsKnown(ReadOnlySpan<byte> key) => overlay.Find(key) is not null || Committed.TryGet(key, out _);

    protected override void CheckWritten(SliceRef slice)
    {
        // The nodes know, but this thread does not wait for them.
    }

    protected override void Free(SliceRef slice)
    {
        _batch.Discards.Add(slice.Id);
        _batch.Released = _batch.Released.Plus(new ReleasedBytes(Discarded: slice.Length));
    }

    protected override SliceId FindHighestMark() => _highestMark ??= base.FindHighestMark();

    protected override void CountDead(in DeadSlice dead, int bytes)
    {
        _snapshots ??= SnapshotTable.Read(this);
        _protection ??= HistoryProtection.Read(this);
        var released = _batch.Released;
        _batch.Released = _snapshots.Need(dead.Slice.Id, dead.Death)
            ? released with { Named = released.Named + bytes }
            : released with { Window = released.Window.Plus(_protection.ClassOf(dead), bytes) };
    }

    private void Change(RowChange change, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (Snapshot.IsKey(key) || key.SequenceEqual(StoreKeys.HistoryProtection))
        {
            (_snapshots, _highestMark, _protection) = (null, null, null);
            _batch.Released = _batch.Released.Plus(new ReleasedBytes(RuleChanges: 1));
        }

        overlay.Set(_batch, _batch.Add(change, key, value));
    }
}
