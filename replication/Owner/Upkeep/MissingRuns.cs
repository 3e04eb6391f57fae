using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>The old values that this gateway lacks and the nodes have.</summary>
internal sealed class MissingRuns(IRowStore rows, ISliceStorage slices, ILogger logger)
{
    /// <summary>The last attempt has ended at a run that may be readable later, as when the backup of a restored volume is back.</summary>
    public bool MustRetry { get; private set; }

    /// <summary>Loads what is missing: rows that were built from a checkpoint have only the run that was being written then.</summary>
    public async Task LoadAsync(CancellationToken cancellation)
    {
        var isRetry = MustRetry;
        MustRetry = false;
        List<SlicedRun> missing;
        using (var present = rows.OpenSnapshot())
        {
            if (HistoryRow.Find(present) is not { } history) return;
            missing = SlicedRun.ReadAll(present, history.FirstRun, uint.MaxValue);
        }

        // The newest first: they are asked for most.
        missing.Reverse();
        foreach (var run in missing)
        {
            if (rows.HasRun(run.Number)) continue;
            var parts = new List<ReadOnlyMemory<byte>>();
            foreach (var slice in run.Slices)
            {
                var (outcome, part) = await CheckpointSlice.ReadAsync(slice, slices, cancellation);
                if (outcome == StoreOutcome.Ok) parts.Add(part);
                else if (!isRetry || outcome != StoreOutcome.Unavailable) Log.HistoryNotLoaded(logger, run.Number, outcome);

                // An earlier time needs this run too.
                MustRetry = outcome == StoreOutcome.Unavailable;
                if (MustRetry) return;
            }

            // Reading takes time, in which the run may have come by another way. Its file may be merged with others then.
            if (parts.Count == run.Slices.Count && !rows.HasRun(run.Number)) rows.AddRun(run.Number, parts);
        }
    }
}
