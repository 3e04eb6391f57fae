using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Owner.Replicas;

namespace Gateway.Replication.Owner;

/// <summary>Explains in the status why slices are spilled to the journal.</summary>
internal static class SpillReason
{
    public static string Of(VolumePeers peers, OwedSlices owed)
    {
        var reasons = peers.Layout.DataNodes.Select(peer => Describe(peer, owed)).Where(reason => reason.Length != 0).ToList();
        return reasons.Count != 0 ? string.Join(", ", reasons) : "the copies on the nodes are being read back";
    }

    private static string Describe(NodePeer peer, OwedSlices owed)
    {
        if (!peer.IsUp) return $"{peer.Node} does not answer";
        if (peer.IsOverdue) return $"{peer.Node} does not store slices in time";
        return owed.CountOf(peer) is > 0 and var count ? $"{peer.Node} lacks {count} slices" : "";
    }
}
