using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Store;

/// <summary>The rows of a volume after one journal entry, in slices. Only this type knows which slice holds what.</summary>
/// <param name="Position">The rows are those after this entry.</param>
/// <param name="JournalBytes">Transaction payload bytes of the volume up to the position.</param>
/// <param name="Bytes">Bytes of all slices.</param>
/// <param name="Slices">The rows, in key order.</param>
public sealed partial record Checkpoint(
    AppliedPosition Position, long Count, ulong SetHash, long JournalBytes, long Bytes, IReadOnlyList<SliceRef> Slices)
{
    /// <summary>The run of old values that was being written, or null without a history.</summary>
    public SlicedRun? OpenRun { private get; init; }

    public uint? OpenRunNumber => OpenRun?.Number;

    /// <summary>What the rows must add up to.</summary>
    public RowSum Sum => new(Count, SetHash);

    /// <summary>All slices that must be kept with the checkpoint.</summary>
    public IEnumerable<SliceRef> AllSlices => OpenRun is { } run ? Slices.Concat(run.Slices) : Slices;

    private IReadOnlyList<SliceRef> Slices { get; } = Slices;

    /// <summary>For a reader of the present, to whom missing slices of old values do not matter.</summary>
    public Checkpoint WithoutOldValues() => this with { OpenRun = null };

    /// <summary>
    /// Replaces all rows. Ok: the rows, their number and their set hash are those of the manifest. Otherwise the rows
    /// are empty, and an older checkpoint or a later try is next.
    /// </summary>
    public async ValueTask<StoreOutcome> RestoreAsync(ISliceStorage slices, IRowStore rows, CancellationToken cancellation) =>
        (await RestoreAsync(slices, rows, acceptsWrongHash: false, cancellation)).Outcome;

    /// <summary>The same, and tells whether all slices are intact and only do not add up to the sum in the manifest.</summary>
    /// <param name="acceptsWrongHash">Such a checkpoint is Ok. Some of its rows may differ from what was written.</param>
    public async ValueTask<(StoreOutcome Outcome, bool HasWrongHash)> RestoreAsync(
        ISliceStorage slices, IRowStore rows, bool acceptsWrongHash, CancellationToken cancellation)
    {
        rows.Clear();
        var outcome = await LoadAsync(slices, rows, cancellation);
        var hasWrongHash = outcome == StoreOutcome.Ok && new RowSum(rows.Count, rows.SetHash) != Sum;
        if (hasWrongHash && !acceptsWrongHash) outcome = StoreOutcome.Damaged;

        // Only now, with everything compared, do the rows have a position; without one they are discarded.
        if (outcome == StoreOutcome.Ok) rows.Apply(new RowBatchReader(default), Position);
        else rows.Clear();
        return (outcome, hasWrongHash);
    }

    /// <summary>Passes on all rows, in batches. False if a rebuild could not read them, or the old values.</summary>
    internal async Task<bool> ReadRowsAsync(BatchReader read, Action<ReadOnlyMemory<byte>> note, CancellationToken cancellation)
    {
        foreach (var (at, slice) in AllSlices.Index())
        {
            cancellation.ThrowIfCancellationRequested();
            if (await read(slice, cancellation) is not { } batch) return false;
            if (at < Slices.Count) note(batch);
        }

        return true;
    }

    /// <summary>The batch with the lowest keys; null if there is none, or it cannot be read.</summary>
    internal async Task<ReadOnlyMemory<byte>?> ReadFirstRowsAsync(BatchReader read, CancellationToken cancellation)
    {
        if (Slices is not [var first, ..]) return null;
        return await read(first, cancellation);
    }

    /// <summary>The slices that hold some rows. It reads only a few, and returns all if one of those cannot be read.</summary>
    internal async Task<IReadOnlyList<SliceRef>> FindSlicesAsync(
        IReadOnlyList<KeyRange> ranges, BatchReader read, CancellationToken cancellation)
    {
        var (found, firstKeys) = (new SortedSet<int>(), new Dictionary<int, byte[]?>());
        foreach (var range in ranges)
        {
            var (first, last) = (await LastBeforeAsync(range.First, isIncluded: true), await LastBeforeAsync(range.End, isIncluded: false));
            if (first is null || last is null) return Slices;
            for (var at = first.Value; at <= last; at++) found.Add(at);
        }

        return [.. found.Select(at => Slices[at])];

        Task<int?> LastBeforeAsync(ReadOnlyMemory<byte> key, bool isIncluded) => SearchAsync(key, isIncluded, async at =>
            firstKeys.TryGetValue(at, out var known) ? known : firstKeys[at] = FirstKeyOf(await read(Slices[at], cancellation)));
    }

    private static byte[]? FirstKeyOf(ReadOnlyMemory<byte>? batch)
    {
        var rows = new RowBatchReader(batch.GetValueOrDefault().Span);
        return rows.MoveNext() ? rows.Key.ToArray() : null;
    }

    // The last slice whose first key is before the given one, or equal to it if that is included. Without such a slice, the first.
    private async Task<int?> SearchAsync(ReadOnlyMemory<byte> key, bool isIncluded, Func<int, Task<byte[]?>> findFirstKey)
    {
        var (low, high) = (0, Slices.Count - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (await findFirstKey(middle) is not { } begins) return null;
            var order = begins.AsSpan().SequenceCompareTo(key.Span);
            if (order < 0 || isIncluded && order == 0) low = middle;
            else high = middle - 1;
        }

        return low;
    }

    private async ValueTask<StoreOutcome> LoadAsync(ISliceStorage slices, IRowStore rows, CancellationToken cancellation)
    {
        foreach (var slice in Slices)
        {
            var (outcome, batch) = await CheckpointSlice.ReadAsync(slice, slices, cancellation);
            if (outcome != StoreOutcome.Ok) return outcome;
            rows.Apply(new RowBatchReader(batch.Span), default);
        }

        if (OpenRun is not { } run) return StoreOutcome.Ok;
        AddOldValues(rows, run.Number, default);
        foreach (var slice in run.Slices)
        {
            var (outcome, part) = await CheckpointSlice.ReadAsync(slice, slices, cancellation);
            if (outcome != StoreOutcome.Ok) return outcome;
            AddOldValues(rows, run.Number, part);
        }

        return StoreOutcome.Ok;
    }

    private static void AddOldValues(IRowStore rows, uint run, ReadOnlyMemory<byte> oldValues)
    {
        rows.StageRun(run, new RowBatchReader(oldValues.Span));
        rows.Publish();
    }
}

/// <summary>Returns the row batch in a slice of a checkpoint; null if it cannot be read intact.</summary>
internal delegate Task<ReadOnlyMemory<byte>?> BatchReader(SliceRef slice, CancellationToken cancellation);
