using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Asks a node of which slices of a tray it has its part.</summary>
internal static class ShardList
{
    /// <summary>A node goes on into the next trays until it has so many runs. Most shards are one run.</summary>
    private const int FirstRunsMax = 2;

    /// <summary>Null if the node has no link, or does not answer.</summary>
    public static async Task<HashSet<SliceId>?> ReadAsync(
        NodePeer? peer, Guid volume, TrayId tray, Shard shard, CancellationToken cancellation)
    {
        if (peer is null) return null;

        var (held, next, last) = (new HashSet<SliceId>(), shard.Stored(tray.First), shard.Stored(tray.Last));
        for (var runsMax = FirstRunsMax; next <= last; runsMax *= 4)
        {
            if (await peer.InventoryAsync(volume, next, cancellation, runsMax) is not { Outcome: NodeOutcome.Ok } listed) return null;

            foreach (var run in listed.Runs.Span)
            {
                for (next = run.First; next <= run.Last && next <= last; next = next with { Sequence = next.Sequence + 1 })
                    held.Add(Shard.Split(next).Slice);
            }

            if (listed.Complete) break;
        }

        return held;
    }
}
