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
        CheckpointManifest manifest, ISliceStorage slices, IRowStore rows, CancellationToken cancellation)
    {
        rows.Clear();
        var outcome = await LoadAsync(manifest, slices, rows, cancellation);
        if (outcome == StoreOutcome.Ok && (rows.Count != manifest.Count || rows.SetHash != manifest.SetHash))
            outcome = StoreOutcome.Damaged;
        if (outcome != StoreOutcome.Ok)
        {
            rows.Clear();
            return outcome;
        }

        // Only now, with everything compared, do the rows have a position; without one they are discarded.
        rows.Apply(new RowBatchReader(default), manifest.Position);
        return StoreOutcome.Ok;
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
