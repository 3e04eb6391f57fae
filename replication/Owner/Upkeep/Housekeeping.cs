using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Once a second, asks the nodes for their condition, updates the free space of the volume, and sends the discards that are
/// due. Also tries a checkpoint again that found no space, and begins one when a witness runs short.
/// </summary>
internal sealed class Housekeeping(
    VolumeEpoch volume, VolumePeers peers, SliceClient slices, VolumeStore store, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A checkpoint reads all rows, so one that fails must not be tried all the time.</summary>
    private const int PeriodsPerCheckpoint = 10;

    public async Task RunAsync(CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(Period, time);
        for (var period = 1; ; period++)
        {
            await AskAllAsync(cancellation);
            if (period % PeriodsPerCheckpoint == 0) TryCheckpoint();

            // A little before history is deleted for space, because a lost hold only costs a new goal.
            var space = slices.Space;
            slices.Holds.Expire(isSpaceShort: space.AvailableBytes < space.LowBytes + space.LowBytes / 4);
            await slices.SendDiscardsAsync(cancellation);
            await timer.WaitForNextTickAsync(cancellation);
        }
    }

    public async Task AskAllAsync(CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(AskTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        await slices.KnownSpace.UpdateAsync(() => Task.WhenAll(peers.Select(peer => AskAsync(peer, either.Token))));
    }

    // What was spilled during an outage stays in the journal for two more checkpoints. A light writer causes none, and allows no pause.
    private void TryCheckpoint()
    {
        store.RetryCheckpoint();
        var freeBytes = peers.Where(peer => peer is { IsWitness: true, Condition: not null }).Min(peer => (long?)peer.AvailableBytes);
        if (freeBytes is { } bytes && slices.Spilled.Slices == 0) store.ShrinkJournalTo(bytes / 2);
    }

    private async Task AskAsync(NodePeer peer, CancellationToken cancellation)
    {
        // Sent together, so that an idle node wakes once for all.
        var disk = peer.DiskAsync(cancellation);
        var space = peer.FreeSpaceAsync(volume.Volume, cancellation).AsTask();
        var condition = await peer.ConditionAsync(volume.Volume, cancellation);
        var reported = await space;
        if (await disk is { } known && condition is { Outcome: NodeOutcome.Ok }) peer.DiskKind = known.Kind;

        // New trays avoid an overdue node, so no later write would show that it is back.
        if (peer.IsStorage && (condition is null || peer.Stragglers.Taken == 0)) peer.IsOverdue = condition is null && peer.IsUp;
        if (condition is null) return;

        // Nor do small files, which have no slices. In a volume with a witness, no checkpoint is written while a data node is overdue.
        if (peer.Stragglers.Taken == 0) peer.IsOverdue = false;
        peer.FreeSpace = reported ?? NodeFreeSpace.Of(condition);
        peer.Condition = condition;
    }
}
