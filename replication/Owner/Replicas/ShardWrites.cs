using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Stores a node's part of a slice whose content was read before.</summary>
internal static class ShardWrites
{
    /// <summary>Null when the node does not answer.</summary>
    /// <param name="content">The whole slice.</param>
    /// <param name="replaces">The node's part is damaged.</param>
    public static async Task<NodeOutcome?> WriteAsync(
        this NodePeer peer, VolumeEpoch volume, Shard shard, SliceRef slice, CachedRun content, bool replaces,
        CancellationToken cancellation)
    {
        var stored = shard.Stored(slice);
        var payload = shard.DataColumns == 1 ? content.Lend() : Cut(shard, slice, content, stored.Length);
        var request = new WriteSliceRequest(volume.Volume, volume.Epoch, stored, replaces);
        var answer = await peer.Slices.WriteSliceAsync(request, payload, cancellation);
        return answer.Answered ? answer.Reply.Outcome : null;
    }

    private static LentPayload Cut(Shard shard, SliceRef slice, CachedRun content, int length)
    {
        // A computed part has had no checksum of its own. The piece gets one now, which would hide any fault.
        Invariant.Holds(Checksums.Crc32C.Compute(content.Bytes.Span) == slice.Crc32C, "A slice that is cut matches its checksum.");
        var piece = new RentedBuffer(length);
        Pieces.Cut(slice, content.Bytes, shard.DataColumns, shard.Column, piece.Bytes);
        return piece.Payload;
    }
}
