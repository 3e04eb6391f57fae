using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Recovery;

/// <summary>
/// Rebuilds rows that are lost or outdated, if the beginning of the journal has been trimmed. Finds the
/// checkpoints that are named in the journals of the nodes, and loads the newest intact one. The journal after it is replayed
/// later.
/// </summary>
internal sealed class RowRebuild(CheckpointSearch search, ISliceStorage slices, ILogger logger)
{
    /// <summary>Checkpoints up to this entry are loaded in spite of a wrong hash, if no other can be.</summary>
    public ulong AcceptedThrough { get; init; }

    /// <exception cref="VolumeLostException">No checkpoint could be loaded. The message says why.</exception>
    public async Task RestoreAsync(LogBase oldest, IRowStore rows, CancellationToken cancellation)
    {
        var (found, isComplete) = await search.FindAsync(oldest, cancellation);
        var problem = isComplete ? "the nodes have none" : "too few nodes answer";
        Checkpoint? wrong = null;
        foreach (var (at, manifest) in found.Index())
        {
            Log.Rebuilding(logger, manifest.Position.Index);
            var (outcome, hasWrongHash) = await LoadAsync(manifest, rows, acceptsWrongHash: false, cancellation);
            if (outcome == StoreOutcome.Ok)
            {
                // Deltas would carry the fault of a skipped one along.
                rows.DoubtCheckpoints(at == 0 ? 0 : found[0].Position.Index);
                return;
            }

            if (hasWrongHash) wrong ??= manifest;

            // The slices of a checkpoint that is no longer kept are gone from every node.
            isComplete &= outcome == StoreOutcome.Damaged || at >= ForgetCheckpoints.Kept;
            problem = wrong is null
                ? $"the one at entry {manifest.Position.Index} cannot be read ({outcome})"
                : $"the one at entry {wrong.Position.Index} does not match its hash: stop the gateways, and run nasgate recover";
        }

        if (wrong?.Position.Index <= AcceptedThrough
            && (await LoadAsync(wrong, rows, acceptsWrongHash: true, cancellation)).Outcome == StoreOutcome.Ok)
        {
            Log.WrongHashAccepted(logger, wrong.Position.Index);
            return;
        }

        throw new VolumeLostException($"The rows must be rebuilt from a checkpoint, but {problem}.") { HasNoCheckpoint = isComplete };
    }

    private async Task<(StoreOutcome Outcome, bool HasWrongHash)> LoadAsync(
        Checkpoint manifest, IRowStore rows, bool acceptsWrongHash, CancellationToken cancellation)
    {
        try
        {
            return await manifest.RestoreAsync(slices, rows, acceptsWrongHash, cancellation);
        }
        catch (OperationCanceledException)
        {
            // The rows have no position yet. The next replay would treat them as empty, although they are not.
            rows.Clear();
            throw;
        }
    }
}
