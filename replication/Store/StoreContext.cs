using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>
/// What both stores do with the changes of a mutation: checks their limits, begins a moment of the history before the first change in a new
/// second, and keeps slices that only the history refers to.
/// </summary>
internal abstract class StoreContext(MomentClock moments) : MutationContext
{
    /// <summary>Slices that got their first reference in this mutation.</summary>
    private readonly List<SliceId> _new = [];

    private long _clock;
    private long _second;
    private bool _isFull;
    private bool _isSystem;
    private bool _hasBegunMoment;

    public sealed override long ClockNanoseconds => _clock;

    public sealed override bool IsFull => _isFull;

    /// <summary>Afterwards <see cref="ClockNanoseconds"/> is the record clock for the mutation.</summary>
    /// <param name="mutation">The mutation that runs next.</param>
    /// <param name="lastClock">The record clock so far.</param>
    /// <param name="now">Nanoseconds since 1970, by the clock of this machine.</param>
    /// <param name="isFull">The nodes have no space except the reserve.</param>
    public void Begin(Mutation mutation, long lastClock, long now, bool isFull)
    {
        (_clock, _second) = (RecordClock.Follow(lastClock, now), now / StoreLimits.Second);
        (_isFull, _isSystem, _hasBegunMoment) = (isFull, mutation is SystemMutation, false);
        _new.Clear();
        if (_clock >= lastClock) return;

        // Without a new moment, the present would have a time in the future until something changes.
        BeginMomentIfDue();
        if (lastClock - _clock >= ClockStep.NotedMin) PutRow(ClockStep.Key, new ClockStep(lastClock, _clock).ToValue());
    }

    public sealed override void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        StoreLimits.CheckChange(key, value, _isSystem);
        if (moments.Keeps(key)) BeginMomentIfDue();
        PutRow(key, value);
        if (_isSystem) moments.Follow(key, value);
    }

    public sealed override void Delete(ReadOnlySpan<byte> key)
    {
        StoreLimits.CheckChange(key, default, _isSystem);
        if (moments.Keeps(key)) BeginMomentIfDue();
        DeleteRow(key);
        if (_isSystem) moments.Follow(key);
    }

    public sealed override void KeepOldValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long since)
    {
        if (!_isSystem && (!moments.Keeps(key) || moments.LastNamed >= since)) return;
        StoreLimits.CheckChange(key, value, _isSystem);
        if (moments.Keeps(key)) BeginMomentIfDue();
        KeepOldRow(key, value);
    }

    public sealed override void Reference(SliceRef slice)
    {
        Span<byte> key = stackalloc byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(slice.Id, key);
        if (TryGet(key, out var value) && SystemRows.TryReadDeath(value, out var death))
        {
            UncountDead(slice, death);
            DeleteRow(DeadSlice.Key(death, slice.Id));
        }
        else
        {
            if (IsKnown(key)) throw new InvalidOperationException($"Slice {slice.Id} is already referenced, or was discarded.");
            CheckWritten(slice);
            _new.Add(slice.Id);
        }

        Span<byte> live = stackalloc byte[SystemRows.LiveSliceBytes];
        SystemRows.WriteLiveSliceValue(slice, live);
        PutRow(key, live);
    }

    public sealed override void Discard(SliceRef slice, RetentionClass retention = default)
    {
        Span<byte> key = stackalloc byte[SystemRows.LiveSliceKeyBytes];
        SystemRows.WriteLiveSliceKey(slice.Id, key);
        if (!TryGet(key, out var value)) throw new InvalidOperationException($"Slice {slice.Id} is not referenced.");
        if (SystemRows.TryReadDeath(value, out var death)) UncountDead(slice, death);

        // What was never visible is not in the history.
        var isInWindow = retention != RetentionClass.None;
        if (_isSystem || !moments.HasHistory || _new.Contains(slice.Id) || !isInWindow && slice.Id >= FindHighestMark())
        {
            DeleteRow(key);
            Free(slice);
            return;
        }

        BeginMomentIfDue();
        Span<byte> dead = stackalloc byte[SystemRows.DeadSliceBytes];
        SystemRows.WriteDeadSliceValue(slice, moments.Number, dead);
        PutRow(key, dead);

        // Without a history, it is kept only for a snapshot, and nobody misses it once that has gone.
        if (!isInWindow) retention = HistoryProtection.IsOn(this) ? RetentionClass.Superseded : RetentionClass.Protected;
        PutRow(DeadSlice.Key(moments.Number, slice.Id), DeadSlice.Value(slice.Length, retention));
        CountDead(new DeadSlice(moments.Number, slice, retention), slice.Length);
    }

    protected abstract void PutRow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    protected abstract void DeleteRow(ReadOnlySpan<byte> key);

    protected abstract void KeepOldRow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>True when the row exists, or was deleted a moment ago.</summary>
    protected abstract bool IsKnown(ReadOnlySpan<byte> key);

    /// <summary>Throws when the slice was not written as it is referenced, if that can be known here.</summary>
    protected abstract void CheckWritten(SliceRef slice);

    /// <summary>The nodes may delete the slice once this mutation is durable.</summary>
    protected abstract void Free(SliceRef slice);

    /// <inheritdoc cref="SnapshotMarks.FindHighest"/>
    protected virtual SliceId FindHighestMark() => SnapshotMarks.FindHighest(this);

    /// <summary>The slice has entered the history, or has left it if the bytes are negative.</summary>
    protected virtual void CountDead(in DeadSlice dead, int bytes)
    {
    }

    private void UncountDead(SliceRef slice, uint death) =>
        CountDead(DeadSlice.Find(this, death, slice.Id) ?? new DeadSlice(death, slice), -slice.Length);

    private void BeginMomentIfDue()
    {
        if (_hasBegunMoment || !moments.IsDue(_second)) return;
        _hasBegunMoment = true;
        var (begun, way) = moments.Begin(this, _second);
        foreach (var second in way.Deleted) DeleteRow(Moment.KeyOf(second));
        foreach (var (key, value) in way.Moved?.ToRows() ?? []) PutRow(key, value);
        foreach (var (key, value) in begun.ToRows()) PutRow(key, value);
    }
}
