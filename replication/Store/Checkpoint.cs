using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;
using Gateway.Replication.Store.Layers;

namespace Gateway.Replication.Store;

/// <summary>The rows of a volume after one journal entry, in slices.</summary>
/// <param name="Position">The rows are those after this entry.</param>
/// <param name="JournalBytes">Transaction payload bytes of the volume up to the position.</param>
/// <param name="Layers">The base, and then the deltas from the oldest on.</param>
public sealed partial record Checkpoint(
    AppliedPosition Position, long Count, ulong SetHash, long JournalBytes, IReadOnlyList<CheckpointLayer> Layers)
{
    /// <summary>The base has the rows after this entry.</summary>
    public ulong BaseIndex { get; init; } = Position.Index;

    /// <summary>Of all layers.</summary>
    public long Bytes => Layers.Sum(layer => layer.Bytes);

    /// <summary>In all layers. It exceeds the number of rows by what was replaced or deleted.</summary>
    public long Changes => Layers.Sum(layer => layer.Changes);
    /// <summary>The run of old values that was being written, or null without a history.</summary>
    public SlicedRun? OpenRun { private get; init; }

    public uint? OpenRunNumber => OpenRun?.Number;

    public int OpenRunSlices => OpenRun?.Slices.Count ?? 0;

    /// <summary>What the rows must add up to.</summary>
    public RowSum Sum => new(Count, SetHash);

    /// <summary>All slices that must be kept with the checkpoint.</summary>
    public IEnumerable<SliceRef> AllSlices => Layers.SelectMany(layer => layer.Slices).Concat(OpenRun?.Slices ?? []);

    /// <summary>For a reader of the present, to whom missing slices of old values do not matter.</summary>
    public Checkpoint WithoutOldValues() => this with { OpenRun = null };

    /// <summary>
    /// Replaces all rows. Ok: the rows, their number and their set hash are those of the manifest. Otherwise the rows
    /// are empty, and an older checkpoint or a later try is next.
    /// </summary>
    public async ValueTask<StoreOutcome> RestoreAsync(ISliceSource slices, IRowStore rows, CancellationToken cancellation) =>
        (await RestoreAsync(slices, rows, acceptsWrongHash: false, cancellation)).Outcome;

    /// <summary>The same, and tells whether all slices are intact and only do not add up to the sum in the manifest.</summary>
    /// <param name="acceptsWrongHash">Such a checkpoint is Ok. Some of its rows may differ from what was written.</param>
    public async ValueTask<(StoreOutcome Outcome, bool HasWrongHash)> RestoreAsync(
        ISliceSource slices, IRowStore rows, bool acceptsWrongHash, CancellationToken cancellation)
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
        foreach (var slice in OpenRun?.Slices ?? [])
        {
            if (await read(slice, cancellation) is null) return false;
        }

        await foreach (var batch in MergeAsync(read, cancellation))
        {
            if (batch is null) return false;
            note(batch.Value);
        }

        return true;
    }

    /// <summary>The batch with the lowest keys; null if there is none, or it cannot be read.</summary>
    internal async Task<ReadOnlyMemory<byte>?> ReadFirstRowsAsync(BatchReader read, CancellationToken cancellation) =>
        await MergeAsync(read, cancellation).FirstOrDefaultAsync(cancellation);

    /// <summary>The slices that hold some rows. It reads only a few, and returns all if one of those cannot be read.</summary>
    internal async Task<IReadOnlyList<SliceRef>> FindSlicesAsync(
        IReadOnlyList<KeyRange> ranges, BatchReader read, CancellationToken cancellation)
    {
        var found = new List<SliceRef>();
        foreach (var layer in Layers) found.AddRange(await layer.FindSlicesAsync(ranges, read, cancellation));
        return found;
    }

    private IAsyncEnumerable<ReadOnlyMemory<byte>?> MergeAsync(BatchReader read, CancellationToken cancellation) =>
        LayerMerge.ReadAsync([.. Layers.Select(layer => layer.ReadBatches(read, cancellation))], keepsDeletions: false, cancellation);

    private async ValueTask<StoreOutcome> LoadAsync(ISliceSource slices, IRowStore rows, CancellationToken cancellation)
    {
        var reader = new LayerReader(slices);
        await foreach (var batch in MergeAsync(reader.ReadAsync, cancellation))
        {
            if (batch is null) return reader.Outcome;
            rows.Apply(new RowBatchReader(batch.Value.Span), default);
        }

        if (OpenRun is not { } run) return reader.Outcome;

        AddOldValues(rows, run.Number, default);
        foreach (var slice in run.Slices)
        {
            if (await reader.ReadAsync(slice, cancellation) is not { } part) break;
            AddOldValues(rows, run.Number, part);
        }

        return reader.Outcome;
    }

    private static void AddOldValues(IRowStore rows, uint run, ReadOnlyMemory<byte> oldValues)
    {
        rows.StageRun(run, new RowBatchReader(oldValues.Span));
        rows.Publish();
    }
}

/// <summary>Returns the row batch in a slice of a checkpoint; null if it cannot be read intact.</summary>
internal delegate Task<ReadOnlyMemory<byte>?> BatchReader(SliceRef slice, CancellationToken cancellation);
