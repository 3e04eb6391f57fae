using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store;

/// <summary>Rebuilds rows from a checkpoint; replay of the journal behind its position follows.</summary>
public static class CheckpointReader
{
    /// <summary>
    /// Replaces all rows. Ok: the rows, their number and their set hash are those of the manifest. Otherwise the rows
    /// are empty, and an older checkpoint or a later try is next.
    /// </summary>
    public static async ValueTask<StoreOutcome> RestoreAsync(
        CheckpointManifest manifest, ISliceStorage slices, IRowStore rows, CancellationToken cancellation) =>
        (await RestoreAsync(manifest, slices, rows, acceptsWrongHash: false, cancellation)).Outcome;

    /// <summary>The same, and tells whether all slices are intact and only do not add up to the sum in the manifest.</summary>
    /// <param name="acceptsWrongHash">Such a checkpoint is Ok. Some of its rows may differ from what was written.</param>
    public static async ValueTask<(StoreOutcome Outcome, bool HasWrongHash)> RestoreAsync(
        CheckpointManifest manifest, ISliceStorage slices, IRowStore rows, bool acceptsWrongHash, CancellationToken cancellation)
    {
        rows.Clear();
        var outcome = await LoadAsync(manifest, slices, rows, cancellation);
        var hasWrongHash = outcome == StoreOutcome.Ok && new RowSum(rows.Count, rows.SetHash) != manifest.Sum;
        if (hasWrongHash && !acceptsWrongHash) outcome = StoreOutcome.Damaged;

        // Only now, with everything compared, do the rows have a position; without one they are discarded.
        if (outcome == StoreOutcome.Ok) rows.Apply(new RowBatchReader(default), manifest.Position);
        else rows.Clear();
        return (outcome, hasWrongHash);
    }

    private static async ValueTask<StoreOutcome> LoadAsync(
        CheckpointManifest manifest, ISliceStorage slices, IRowStore rows, CancellationToken cancellation)
    {
        foreach (var slice in manifest.Slices)
        {
            var (outcome, batch) = await ReadAsync(slice, slices, cancellation);
            if (outcome != StoreOutcome.Ok) return outcome;
            rows.Apply(new RowBatchReader(batch.Span), default);
        }

        if (manifest.OpenRun is not { } run) return StoreOutcome.Ok;
        AddOldValues(rows, run.Number, default);
        foreach (var slice in run.Slices)
        {
            var (outcome, part) = await ReadAsync(slice, slices, cancellation);
            if (outcome != StoreOutcome.Ok) return outcome;
            AddOldValues(rows, run.Number, part);
        }

        return StoreOutcome.Ok;
    }

    // The thread that stages locks the file and must publish on the same thread. The next read may go on elsewhere.
    private static void AddOldValues(IRowStore rows, uint run, ReadOnlyMemory<byte> oldValues)
    {
        rows.StageRun(run, new RowBatchReader(oldValues.Span));
        rows.Publish();
    }

    /// <summary>Reads a slice of rows or old values. Returns the row batch in it.</summary>
    public static async ValueTask<(StoreOutcome Outcome, ReadOnlyMemory<byte> Batch)> ReadAsync(
        SliceRef slice, ISliceStorage slices, CancellationToken cancellation)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(slice.Length);
        var outcome = await slices.ReadSliceAsync(slice, 0, bytes, cancellation);
        if (outcome != StoreOutcome.Ok) return (outcome, default);
        return CheckpointSlice.TryRead(bytes, out var batch) ? (StoreOutcome.Ok, batch) : (StoreOutcome.Damaged, default);
    }
}
