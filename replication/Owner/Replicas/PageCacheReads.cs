using System.Buffers;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Serves reads from the page cache of a node in this process. The slice cache would keep the same bytes a second time.
/// </summary>
/// <remarks>Any thread. It neither waits nor repairs: <see cref="SliceFetch"/> gets whatever does not succeed here.</remarks>
internal sealed class PageCacheReads(VolumeEpoch volume, VolumePeers peers, BlockChecksums checksums)
{
    /// <summary>So much is copied, and checked while it is in the processor's cache.</summary>
    private const int PartBytes = 128 << 10;

    /// <summary>Copies and checks. Returns how many bytes are good; the destination may be changed beyond them.</summary>
    public int Copy(SliceRef slice, int offset, Span<byte> destination)
    {
        var nodes = peers.Layout.NodesOf(slice.Id);
        var columnBytes = Pieces.DataBytes(slice, nodes.DataColumns);
        var peer = nodes.DataColumns == 1 ? nodes.Keeper(slice.Id) : nodes.PeerOf(offset / columnBytes);
        if (peer?.Slices.InPlace is not { } node) return 0;

        offset %= columnBytes;
        return Copy(node, nodes.ShardOf(peer).Stored(slice), offset, destination[..Math.Min(destination.Length, columnBytes - offset)]);
    }

    private int Copy(InPlaceReads node, SliceRef slice, int offset, Span<byte> destination)
    {
        var blocks = checksums.Find(slice.Id) ?? Learn(node, slice);
        var done = 0;
        while (blocks is not null && done < destination.Length)
        {
            var copied = offset % SliceLimits.BlockBytes == 0 && destination.Length - done >= SliceLimits.BlockBytes
                ? CopyBlocks(node, slice, blocks, offset, destination[done..])
                : CopyFromBlock(node, slice, blocks, offset, destination[done..]);
            if (copied == 0) break;
            offset += copied;
            done += copied;
        }

        return done;
    }

    private int CopyBlocks(InPlaceReads node, SliceRef slice, uint[] blocks, int offset, Span<byte> destination)
    {
        var length = Math.Min(destination.Length - destination.Length % SliceLimits.BlockBytes, PartBytes);
        return TryRead(node, slice, blocks, offset, destination[..length]) ? length : 0;
    }

    // Only a whole block can be checked.
    private int CopyFromBlock(InPlaceReads node, SliceRef slice, uint[] blocks, int offset, Span<byte> destination)
    {
        var skipped = offset % SliceLimits.BlockBytes;
        var start = offset - skipped;
        var buffer = ArrayPool<byte>.Shared.Rent(SliceLimits.BlockBytes);
        var block = buffer.AsSpan(0, Math.Min(SliceLimits.BlockBytes, slice.Length - start));
        var length = TryRead(node, slice, blocks, start, block) ? Math.Min(block.Length - skipped, destination.Length) : 0;
        block.Slice(skipped, length).CopyTo(destination);
        ArrayPool<byte>.Shared.Return(buffer);
        return length;
    }

    private bool TryRead(InPlaceReads node, SliceRef slice, uint[] blocks, int start, Span<byte> bytes) =>
        node.TryRead(Request(slice, start, bytes.Length), bytes, default) && BlockChecksums.Match(blocks, start, bytes);

    private uint[]? Learn(InPlaceReads node, SliceRef slice)
    {
        var blocks = new uint[SliceRecord.BlocksOf(slice.Length)];
        return node.TryRead(Request(slice, 0, 0), default, blocks) && checksums.TryAdd(slice, blocks) ? blocks : null;
    }

    private ReadSliceRequest Request(SliceRef slice, int offset, int length) =>
        new(volume.Volume, slice, offset, length, WantBlockCrcs: length == 0, Checked: false);
}
