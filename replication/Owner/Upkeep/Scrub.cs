using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Lets the nodes read all their slices and journal entries from their disks, at a set rate. Damaged slices are repaired.
/// </summary>
/// <remarks>One loop for each node.</remarks>
internal sealed class Scrub(
    VolumeEpoch volume,
    VolumePeers peers,
    IVolumeStore store,
    OwedSlices owed,
    Heal heal,
    ReplicationOptions options,
    TimeProvider time,
    ILogger logger)
{
    private const int StepBytes = 4 << 20;

    private long _scrubbedBytes;
    private long _rounds;

    public long ScrubbedBytes => Interlocked.Read(ref _scrubbedBytes);

    /// <summary>Number of completed rounds of all nodes.</summary>
    public long Rounds => Interlocked.Read(ref _rounds);

    public async Task RunAsync(NodePeer peer, CancellationToken cancellation)
    {
        if (options.ScrubBytesPerSecond == 0) return;

        var pace = new ScrubPace(options.ScrubBytesPerSecond, heal.Served, time);
        while (!cancellation.IsCancellationRequested)
        {
            var isComplete = await RoundAsync(peer, pace, cancellation);
            await Task.Delay(pace.EndRound(isComplete), time, cancellation);
        }
    }

    /// <summary>Runs one round on a node at full speed. False when the node stopped answering before the end.</summary>
    public Task<bool> RoundAsync(NodePeer peer, CancellationToken cancellation) => RoundAsync(peer, null, cancellation);

    private async Task<bool> RoundAsync(NodePeer peer, ScrubPace? pace, CancellationToken cancellation)
    {
        var from = default(SliceId);
        do
        {
            if (await peer.ScrubAsync(volume.Volume, from, StepBytes, cancellation) is not { } reply
                || reply.Outcome != NodeOutcome.Ok)
            {
                return false;
            }

            Note(peer, reply.Damaged.Span);
            Interlocked.Add(ref _scrubbedBytes, reply.CheckedBytes);
            from = reply.Next;
            if (pace is not null) await pace.RestAsync(reply.CheckedBytes, cancellation);
        }
        while (from != default);

        Interlocked.Increment(ref _rounds);
        return true;
    }

    private void Note(NodePeer peer, ReadOnlySpan<SliceId> damaged)
    {
        if (damaged.IsEmpty) return;
        using var snapshot = store.OpenSnapshot();
        foreach (var stored in damaged)
        {
            var (id, number) = Shard.Split(stored);

            // Nothing refers to this slice. It is deleted with the other orphans.
            if (!SystemRows.TryFindLiveSlice(snapshot, id, out var slice)) continue;
            if (peers.Layout.NodesOf(id) is var nodes && (!nodes.Contains(peer) || nodes.ShardOf(peer).Number != number)) continue;
            if (!owed.Owes(peer, id)) peer.CountDamage();
            owed.Add(peer, slice, damaged: true);
            Log.ScrubFound(logger, peer.Node, id);
        }
    }
}
