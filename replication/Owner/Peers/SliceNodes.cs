using System.Collections.Immutable;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Peers;

/// <summary>
/// The nodes that store a slice, and how many of them make it durable. Immutable. Slices with the same nodes share one instance.
/// </summary>
internal sealed class SliceNodes(ImmutableArray<NodePeer> peers, SlicePlacement placement)
{
    /// <summary>Each node once, whether it is reachable or not.</summary>
    public ImmutableArray<NodePeer> Peers => peers;

    /// <summary>True when the journal can have a majority while too few of these nodes respond. Slices are then spilled.</summary>
    public bool HasWitness => placement.HasWitness;

    public bool Contains(NodePeer peer) => peers.Contains(peer);

    /// <summary>True when the nodes that have the property are enough: W of the members, and during a change W of the new ones.</summary>
    public bool IsDurable(Predicate<string> holds) => placement.IsDurable(holds);

    /// <summary>The nodes in the order in which a read tries them. It depends on the slice, which spreads reads over all nodes.</summary>
    public NodePeer PeerAt(SliceId slice, int at) => peers[(int)((slice.Sequence % (uint)peers.Length + (uint)at) % (uint)peers.Length)];

    /// <summary>
    /// The one node of this process that keeps the slice in the page cache, which they share, and serves its reads. Null if none is up.
    /// Nodes elsewhere always keep it: they have their own memory, and their machine may take over.
    /// </summary>
    public NodePeer? Keeper(SliceId slice)
    {
        for (var at = 0; at < peers.Length; at++)
        {
            if (PeerAt(slice, at) is { IsLocal: true } peer) return peer;
        }

        return null;
    }
}
