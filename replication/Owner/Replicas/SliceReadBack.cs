using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Lets the nodes read spilled slices back from their disks, at a limited rate, to find those that are no longer needed in the
/// journal.
/// </summary>
/// <remarks>One call at a time.</remarks>
internal sealed class SliceReadBack(VolumeEpoch volume, VolumePeers peers, OwedSlices owed, RateLimit rate)
{
    /// <summary>Returns the slices that W data nodes have. Slices that a node turns out to lack become owed slices.</summary>
    public async Task<List<SliceRef>> FindDurableAsync(SliceRef[] slices, CancellationToken cancellation)
    {
        var durable = new List<SliceRef>();
        foreach (var (nodes, group) in peers.Layout.Group(slices)) await FindDurableAsync(nodes, group, durable, cancellation);
        return durable;
    }

    private async Task FindDurableAsync(SliceNodes nodes, SliceRef[] slices, List<SliceRef> durable, CancellationToken cancellation)
    {
        var asked = Array.FindAll(slices, slice => nodes.IsDurable(
            node => nodes.Peers.Any(peer => peer.Node == node && peer.IsUp && !owed.Owes(peer, slice.Id))));
        foreach (var piece in SliceCopies.Pieces(asked))
        {
            await rate.PaceAsync(piece.Sum(slice => (long)slice.Length), cancellation);
            var ids = Array.ConvertAll(piece, slice => slice.Id);
            var answers = await Task.WhenAll(nodes.Peers.Select(
                peer => peer.VerifySlicesAsync(volume.Volume, ids, cancellation)));
            for (var at = 0; at < piece.Length; at++)
            {
                var copies = Array.ConvertAll(answers, answer => answer?[at]);
                if (IsDurable(piece[at], nodes, copies)) durable.Add(piece[at]);
            }
        }
    }

    private bool IsDurable(SliceRef slice, SliceNodes nodes, SliceCopy?[] copies)
    {
        var good = SliceCopy.Intact(slice);
        var holders = new HashSet<string>();
        for (var slot = 0; slot < nodes.Peers.Length; slot++)
        {
            if (copies[slot] is not { } copy) continue;
            if (copy == good) holders.Add(nodes.Peers[slot].Node);
            else owed.Add(nodes.Peers[slot], slice, damaged: copy.Outcome is NodeOutcome.Damaged or NodeOutcome.Ok);
        }

        return nodes.IsDurable(holders.Contains);
    }
}
