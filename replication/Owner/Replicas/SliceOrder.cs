using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The order in which nodes are asked for a slice. It depends on the slice, so that reads are spread over all nodes.</summary>
internal static class SliceOrder
{
    public static NodePeer PeerAt(IReadOnlyList<NodePeer> nodes, SliceId slice, int at) =>
        nodes[(int)((slice.Sequence % (uint)nodes.Count + (uint)at) % (uint)nodes.Count)];

    /// <summary>The one node that keeps the slice in memory after a write. Null while it is down: then all others keep it.</summary>
    public static NodePeer? Keeper(IReadOnlyList<NodePeer> nodes, SliceId slice) =>
        PeerAt(nodes, slice, 0) is { IsUp: true } peer ? peer : null;
}
