using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Lets the nodes read a slice back from their disks, and decides whether the slice is durable.</summary>
internal sealed class ReplicaCheck(VolumeEpoch volume, VolumePeers peers)
{
    /// <inheritdoc cref="ISliceStorage.VerifySliceAsync"/>
    public async ValueTask<StoreOutcome> VerifyAsync(SliceRef slice, CancellationToken cancellation)
    {
        var nodes = peers.Layout.NodesOf(slice.Id);
        var copies = await Task.WhenAll(nodes.Peers.Select(peer =>
            peer.VerifySlicesAsync(volume.Volume, [slice.Id], cancellation)));
        var good = SliceCopy.Intact(slice);
        var answers = nodes.Peers.Zip(copies).ToDictionary(answer => answer.First.Node, answer => answer.Second);
        if (nodes.IsDurable(node => answers.GetValueOrDefault(node) is [var one] && one == good))
            return StoreOutcome.Ok;

        // The slice may still be durable if the nodes that did not answer have good copies.
        return nodes.IsDurable(node => answers.GetValueOrDefault(node) is not [var one] || one == good)
            ? StoreOutcome.Unavailable
            : StoreOutcome.Damaged;
    }
}
