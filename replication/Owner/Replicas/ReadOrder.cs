using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// The order in which nodes are asked for a slice: by whether they have it, their latency and their load. Among equals, a node in this
/// process comes first.
/// </summary>
internal sealed class ReadOrder(OwedSlices owed)
{
    /// <summary>A node counts as busier than another if it has this many more unanswered reads.</summary>
    private const int BusyStep = 8;

    /// <summary>
    /// Nodes that answer within this time count as equally fast. The difference may only be that one has the slice in memory
    /// and the other one on disk.
    /// </summary>
    private const long QuickTicks = 2 * TimeSpan.TicksPerMillisecond;

    /// <summary>An SSD reads the longest slice in less time, and a spinning disk does not.</summary>
    private const long SeekTicks = 20 * TimeSpan.TicksPerMillisecond;

    /// <summary>The node that is asked first; null when none is up.</summary>
    public NodePeer? Nearest(SliceNodes nodes, SliceId slice, NodePeer? except)
    {
        var best = BestTicks(nodes);
        NodePeer? nearest = null;
        var least = (int.MaxValue, int.MaxValue, true);
        for (var at = 0; at < nodes.Peers.Length; at++)
        {
            var peer = nodes.PeerAt(slice, at);
            if (peer == except || !peer.IsUp) continue;
            var rank = Rank(peer, slice, best);
            if (nearest is not null && rank.CompareTo(least) >= 0) continue;
            (nearest, least) = (peer, rank);
        }

        return nearest;
    }

    /// <summary>For reading ahead, which uses all disks at once. A quick node in this process needs no help.</summary>
    public NodePeer? Idlest(SliceNodes nodes, SliceId slice)
    {
        var order = Of(nodes, slice, except: null);
        if (order is [{ IsLocal: true, Latency.AverageTicks: < SeekTicks } own, ..]) return own;
        var best = Math.Max(BestTicks(nodes), SeekTicks);
        return order.MinBy(peer => (Cost(peer, slice, best), peer.Busy));
    }

    /// <summary>The nodes that can answer. Nodes that lack the slice come last.</summary>
    public List<NodePeer> Of(SliceNodes nodes, SliceId slice, NodePeer? except)
    {
        var order = new List<NodePeer>(nodes.Peers.Length);
        for (var at = 0; at < nodes.Peers.Length; at++)
        {
            var peer = nodes.PeerAt(slice, at);
            if (peer != except && peer.IsUp) order.Add(peer);
        }

        var best = BestTicks(nodes);
        return [.. order.OrderBy(peer => Rank(peer, slice, best))];
    }

    private static long BestTicks(SliceNodes nodes)
    {
        var best = long.MaxValue;
        foreach (var peer in nodes.Peers)
        {
            if (peer.IsUp) best = Math.Min(best, peer.Latency.AverageTicks);
        }

        return Math.Max(best, QuickTicks);
    }

    private (int Cost, int Busy, bool IsRemote) Rank(NodePeer peer, SliceId slice, long bestTicks) =>
        (Cost(peer, slice, bestTicks), peer.Busy / BusyStep, !peer.IsLocal);

    private int Cost(NodePeer peer, SliceId slice, long bestTicks)
    {
        if (owed.Owes(peer, slice)) return 2;
        return peer.Condition is { Stalled: true } || peer.Latency.AverageTicks / 10 > bestTicks ? 1 : 0;
    }
}
