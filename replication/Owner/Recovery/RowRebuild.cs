using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>
/// Rebuilds rows that were lost when the machine crashed, if the beginning of the journal has been trimmed. Finds the
/// checkpoints that are named in the journals of the nodes, and loads the newest intact one. The journal after it is replayed
/// later.
/// </summary>
internal sealed class RowRebuild(CheckpointSearch search, ISliceStorage slices, ILogger logger)
{
    /// <exception cref="VolumeLostException">No checkpoint could be loaded. The message says why.</exception>
    public async Task RestoreAsync(LogBase oldest, IRowStore rows, CancellationToken cancellation)
    {
        var (found, isComplete) = await search.FindAsync(oldest, cancellation);
        var problem = isComplete ? "the nodes have none" : "too few nodes answer";
        foreach (var manifest in found)
        {
            Log.Rebuilding(logger, manifest.Position.Index);
            var outcome = await LoadAsync(manifest, rows, cancellation);
            if (outcome == StoreOutcome.Ok) return;
            problem = $"the one at entry {manifest.Position.Index} cannot be read ({outcome})";
        }

        throw new VolumeLostException($"The rows must be rebuilt from a checkpoint, but {problem}.");
    }

    private async Task<StoreOutcome> LoadAsync(
        CheckpointManifest manifest, IRowStore rows, CancellationToken cancellation)
    {
        try
        {
            return await CheckpointReader.RestoreAsync(manifest, slices, rows, cancellation);
        }
        catch (OperationCanceledException)
        {
            // The rows have no position yet. The next replay would treat them as empty, although they are not.
            rows.Clear();
            throw;
        }
    }
}
