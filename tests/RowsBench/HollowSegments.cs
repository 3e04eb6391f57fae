using System.Buffers.Binary;
using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;
using Gateway.Replication.Slices;

namespace Gateway.RowsBench;

/// <summary>Full segments with a real footer and one record of discards. The slices are holes, so 20 TB take 2.5 GB.</summary>
internal static class HollowSegments
{
    public const int SlicesEach = 160;
    public const int SliceBytes = 203 * SliceFormat.BlockBytes;

    /// <param name="stride">One id in so many is used.</param>
    public static void Write(string directory, int segments, int stride)
    {
        using var disk = new LinuxDisk(directory);
        var bytes = new SliceStoreOptions().SegmentBytes;
        var (footer, block) = (new byte[(SlicesEach + 1) * SliceFormat.FooterEntryBytes], new byte[SliceFormat.BlockBytes]);
        var (id, end) = (new SliceId(1, 0), SlicesEach * SliceRecord.BytesOf(SliceBytes));
        for (uint sequence = 1; sequence <= segments; sequence++)
        {
            for (var at = 0; at <= SlicesEach; at++)
            {
                var entry = footer.AsSpan(at * SliceFormat.FooterEntryBytes);
                BinaryPrimitives.WriteInt64LittleEndian(entry[16..], at * SliceRecord.BytesOf(SliceBytes));
                if (at == SlicesEach) break;

                SliceRecord.WriteDiscardedId(entry, 0, id = id with { Sequence = id.Sequence + (ulong)stride });
                BinaryPrimitives.WriteInt32LittleEndian(entry[24..], SliceBytes);
            }

            using var file = disk.Create(SliceFormat.SegmentName(sequence));
            new SliceRecord { Kind = SliceRecordKind.Discards, Segment = sequence, Offset = end, DurableEnd = end, Count = 1 }.Write(block, []);
            file.Write(end, [.. block, .. footer]);
            SliceFormat.WriteTrailer(block, sequence, end + block.Length, SlicesEach + 1, Crc32C.Compute(footer));
            file.Write(bytes - block.Length, block);
        }
    }
}
