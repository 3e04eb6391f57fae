using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Has a node pull its part of a slice from a node that stores the same bytes: a copy, or the same piece.</summary>
internal sealed class ShardPulls(VolumeEpoch volume, VolumePeers peers, OwedSlices owed)
{
    /// <summary>So many successive slices come from one source, whose disk then seeks less.</summary>
    private const int RunSlices = 16;

    /// <summary>Null if the node did not get it that way, so that the owner must read and send it.</summary>
    /// <param name="replaces">The node's part is damaged.</param>
    public async Task<NodeOutcome?> RunAsync(NodePeer peer, Shard shard, SliceRef slice, bool replaces, CancellationToken cancellation)
    {
        var nodes = peers.Layout.NodesOf(slice.Id);
        var sources = nodes.Peers.Where(IsSource).ToList();
        if (sources.Count == 0) return null;

        var source = sources[(int)(slice.Id.Sequence / RunSlices % (uint)sources.Count)];
        var write = new WriteSliceRequest(volume.Volume, volume.Epoch, shard.Stored(slice), replaces);
        return await peer.Relay.PullAsync(write, source.Relay, nodes.ShardOf(source).Stored(slice.Id), cancellation);

        bool IsSource(NodePeer other) => other != peer && peer.Relay.CanPull(other.Relay) && !other.IsOverdue && !owed.Owes(other, slice.Id)
            && nodes.ShardOf(other) is var stored && (stored.DataColumns, stored.Column) == (shard.DataColumns, shard.Column);
    }
}
