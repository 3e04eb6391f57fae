using Gateway.Replication.Owner.Peers;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The order in which nodes get a new slice. The owner sends it to the first, and each passes it to the next.</summary>
internal static class RelayChain
{
    /// <summary>A shorter slice takes less time on the line than a further hop would.</summary>
    public const int BytesMin = 256 << 10;

    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(20);

    /// <summary>Indexes of <see cref="SliceNodes.Peers"/>. The owner sends directly to the nodes that are not among them.</summary>
    public static int[] Of(SliceNodes nodes, int bytes)
    {
        // With a witness, a node that waits for its source would be taken for overdue, and the slice would be spilled.
        if (bytes < BytesMin || nodes.HasWitness) return [];

        var ready = 0;
        foreach (var peer in nodes.Peers) ready += peer.Relay.IsReady ? 1 : 0;
        return ready < 2 ? [] : Sort(nodes);
    }

    // The client waits for the first nodes, so a slow one comes last. Otherwise successive slices take the same way. On different
    // ways they would share the owner's port, and meet the pulls at the ports of the nodes.
    private static int[] Sort(SliceNodes nodes)
    {
        var loads = nodes.Peers.Index().Where(one => one.Item.Relay.IsReady)
            .Select(one => (one.Index, Load: one.Item.Relay.Load.Current)).ToList();
        var slow = 2 * loads.Min(one => (TimeSpan?)one.Load.Pace) + Jitter;
        return [.. loads.OrderBy(one => (one.Load.Steps, one.Load.Pace > slow)).Select(one => one.Index)];
    }
}
