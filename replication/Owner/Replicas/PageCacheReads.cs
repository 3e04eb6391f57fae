using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Serves long reads from the page cache of a node in this process, with one copy. The slice cache would keep the same bytes a second time.
/// </summary>
/// <remarks>Any thread. It neither waits nor repairs: <see cref="SliceFetch"/> gets whatever does not succeed here.</remarks>
internal sealed class PageCacheReads(VolumeEpoch volume, SliceFetch fetch, BlockChecksums checksums)
{
    /// <summary>So much is copied, and checked while it is in the processor's cache. Shorter reads go to the slice cache.</summary>
    private const int PartBytes = 128 << 10;

    /// <summary>Copies whole blocks and checks them. Returns how many bytes are good; the destination may be changed beyond them.</summary>
    public int Copy(SliceRef slice, int offset, Span<byte> destination)
    {
        var length = destination.Length;
        if (offset + length < slice.Length) length -= length % SliceLimits.BlockBytes;
        if (length < PartBytes || offset % SliceLimits.BlockBytes != 0) return 0;
        if (fetch.Nearest(slice.Id, null)?.Slices.InPlace is not { } node) return 0;

        var blocks = checksums.Find(slice.Id) ?? Learn(node, slice);
        var done = 0;
        while (blocks is not null && done < length)
        {
            var part = destination[done..Math.Min(done + PartBytes, length)];
            if (!node.TryRead(Request(slice, offset + done, part.Length), part, default)) break;
            if (!BlockChecksums.Match(blocks, offset + done, part)) break;
            done += part.Length;
        }

        return done;
    }

    private uint[]? Learn(InPlaceReads node, SliceRef slice)
    {
        var blocks = new uint[SliceRecord.BlocksOf(slice.Length)];
        return node.TryRead(Request(slice, 0, 0), default, blocks) && checksums.TryAdd(slice, blocks) ? blocks : null;
    }

    private ReadSliceRequest Request(SliceRef slice, int offset, int length) =>
        new(volume.Volume, slice, offset, length, WantBlockCrcs: length == 0, Checked: false);
}
