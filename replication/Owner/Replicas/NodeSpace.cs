using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Calculates the free space of a volume, in bytes of clients, from the reports of its nodes. A slice needs W nodes, so the
/// node with the W-th most space decides. In a volume with a witness, the majority for the journal may consist of other nodes,
/// and the journal may have to store slices for which fewer than W data nodes have space. So the members are also sorted by
/// their space, and the one that completes a majority limits the result too.
/// </summary>
internal static class NodeSpace
{
    /// <summary>Null while too few nodes have reported. Also sets <see cref="NodePeer.AvailableBytes"/> of each node.</summary>
    public static ContentSpace? Decide(VolumePeers peers, OwedSlices owed)
    {
        var data = peers.Layout.ForNewSlices;
        var demands = DemandsOf(peers, data, owed);
        var known = new List<Share>();
        foreach (var peer in peers)
        {
            if (peer.Condition is not { Outcome: Wire.NodeOutcome.Ok } || !demands.TryGetValue(peer, out var demand)) continue;
            var bytes = demand.ShareOf(demands.Values);
            peer.AvailableBytes = Math.Max(0, bytes);
            known.Add(new Share(peer, bytes, demand.KeptBytes + demand.OwedBytes));
        }

        known.Sort((left, right) => right.AvailableBytes.CompareTo(left.AvailableBytes));
        var onData = known.FindAll(share => data.Contains(share.Peer));
        var slices = Best(onData, data.IsDurable);
        var limitBytes = long.MaxValue;
        if (data.HasWitness)
        {
            // A spilled slice needs only one data node.
            slices ??= Best(onData, holds => data.Peers.Any(peer => holds(peer.Node)));
            var journal = Best(known.FindAll(share => !share.Peer.IsLearner), peers.Record.IsHeldByMajorities);
            if (slices is null || journal is null) return null;
            if (journal.Peer.IsWitness) limitBytes = journal.AvailableBytes;
            else slices = slices with { AvailableBytes = Math.Min(slices.AvailableBytes, journal.AvailableBytes) };
        }

        if (slices is null) return null;
        return new ContentSpace(slices.UsedBytes + Math.Max(0, slices.AvailableBytes), slices.AvailableBytes)
        {
            LimitBytes = limitBytes,
            IsLimitOfWitness = data.HasWitness,
            IsPartial = onData.Count < data.Peers.Length || peers.Layout.WouldSpill,
        };
    }

    /// <summary>
    /// Includes nodes that are down: they get their copies later. While slices are spilled, every member that is up writes the
    /// content once more, as part of the journal.
    /// </summary>
    private static Dictionary<NodePeer, NodeDemand> DemandsOf(VolumePeers peers, SliceNodes data, OwedSlices owed)
    {
        var spills = peers.Layout.WouldSpill;
        var demands = new Dictionary<NodePeer, NodeDemand>();
        foreach (var peer in peers)
        {
            if (peer.FreeSpace is not { } space) continue;
            var copies = (data.Contains(peer) ? 1 : 0) + (spills && peer.IsUp && !peer.IsLearner ? 1 : 0);
            demands.Add(peer, new NodeDemand(peer.Node, space, copies)
            {
                KeptBytes = peer.Condition?.SliceBytes ?? 0,
                OwedBytes = owed.BytesOf(peer),
                IsFull = peer.Condition is { Full: true },
            });
        }

        return demands;
    }

    // Finds the smallest group of nodes that is enough, starting with those that have the most space. Returns the node with the
    // least space in it.
    private static Share? Best(List<Share> known, Func<Predicate<string>, bool> areEnough)
    {
        for (var count = 1; count <= known.Count; count++)
        {
            var best = known[..count];
            if (areEnough(node => best.Exists(one => one.Peer.Node == node))) return best[^1];
        }

        return null;
    }

    private sealed record Share(NodePeer Peer, long AvailableBytes, long UsedBytes);
}
