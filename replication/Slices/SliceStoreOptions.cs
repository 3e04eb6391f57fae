using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>Shape and limits of a <see cref="SliceStore"/>.</summary>
public sealed record SliceStoreOptions
{
    /// <summary>How many slices of the maximum length fill a segment; on small file systems as few as two.</summary>
    private const int SegmentSlicesMax = 32;

    private const int SegmentSlicesMin = 2;

    /// <summary>Bytes of a new segment file, a multiple of 4 KiB.</summary>
    public long SegmentBytes { get; init; } = SegmentBytesOf(SegmentSlicesMax);

    /// <summary>
    /// Slices are refused when less than this would stay free: the space for the journal, for discards and for compaction
    /// to work on a full disk.
    /// </summary>
    public long ReserveBytes { get; init; } = 2 * SegmentBytesOf(SegmentSlicesMax);

    /// <summary>A sealed segment with a larger share of dead bytes is rewritten.</summary>
    public double DeadShareMax { get; init; } = 0.4;

    /// <summary>Slices up to this length share blocks of the disk. Their header has space for one checksum.</summary>
    public int PackedBytesMax { get; init; } = SliceLimits.BlockBytes - 1;

    /// <summary>Slices taken into one group at most, so that the first does not wait for too many others.</summary>
    public int GroupBytesMax { get; init; } = 32 << 20;

    /// <summary>The index is written when it lacks this many final segments.</summary>
    public int UnindexedMax { get; init; } = 16;

    /// <summary>Files of the index are merged until they have this size.</summary>
    public int IndexFileBytes { get; init; } = 1 << 20;

    /// <summary>The previous process had a failed write or flush: its open segment is sealed.</summary>
    public bool Suspect { get; init; }

    /// <summary>Keeps the segments open that are in use.</summary>
    public FileCache Files { get; init; } = FileCache.Shared;

    /// <summary>A sixty-fourth of a small file system per segment.</summary>
    public static long SegmentBytesFor(DiskSpace space)
    {
        var slices = SegmentSlicesMax;
        while (slices > SegmentSlicesMin && SegmentBytesOf(slices) > space.TotalBytes / 64) slices /= 2;
        return SegmentBytesOf(slices);
    }

    /// <summary>
    /// Less than <see cref="SegmentBytes"/> when space runs out, down to one of the longest slices: the nodes on a disk come to
    /// its end together, and none takes the last of it at once.
    /// </summary>
    /// <param name="freeBytes">Space for new segments.</param>
    public long SegmentBytesIn(long freeBytes)
    {
        var bytes = SegmentBytes;
        for (var slices = SegmentBytes / SliceRecord.LongestBytes / 2; slices > 0 && bytes > freeBytes / 4; slices /= 2)
            bytes = SegmentBytesOf(slices);
        return bytes;
    }

    /// <summary>Exactly this many of the longest slices, and a block each for the end mark, the footer and the trailer.</summary>
    private static long SegmentBytesOf(long slices) => slices * SliceRecord.LongestBytes + 3 * SliceFormat.BlockBytes;
}
