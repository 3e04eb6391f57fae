using Gateway.Replication.Disks;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Salvage;

/// <summary>
/// A starting node cannot tell damage in its last flush of slices from a torn write. It drops the damaged slice and all after it, and
/// relies on the other nodes. The last copy of a volume cannot afford that.
/// </summary>
internal static class LastFlush
{
    /// <summary>
    /// Adds an end mark behind the last flush of slices if that looks torn, so that the node keeps every intact block of it. Slices that
    /// were really torn have no references, and are freed as usual.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public static void Keep(string directory)
    {
        using var disk = new LinuxDisk(directory);
        foreach (var name in disk.List())
        {
            if (!SliceFormat.TryParseName(name, out var sequence)) continue;

            using var file = SliceSegment.FileOf(disk, sequence, FileCache.Shared);
            var segment = new SliceSegment(sequence, file, file.Length);
            var scan = new SliceScan(segment);
            scan.Run();
            if (scan.IsTorn && ExtendOverDropped(segment) && segment.HasSpaceForEnd()) WriteMark(segment);
        }
    }

    private static bool ExtendOverDropped(SliceSegment segment)
    {
        var accepted = segment.End;
        foreach (var record in new SliceScan(segment).FindRecords())
        {
            if (record.Offset < segment.End) continue;

            segment.AddRecord(record.Offset, record.Slice.Id, record.Slice.Length);
            segment.End = record.End;
        }

        // The node will list the mark in the footer like any other record.
        segment.AddRecord(segment.End, default, 0);
        return segment.End > accepted;
    }

    private static void WriteMark(SliceSegment segment)
    {
        var (id, header) = (new byte[SliceId.Bytes], new byte[SliceRecord.HeaderBytes]);
        SliceRecord.WriteDiscardedId(id, 0, SliceFormat.EndMark);
        var mark = new SliceRecord
        {
            Kind = SliceRecordKind.Discards,
            Segment = segment.Sequence,
            Offset = segment.NextOffset(isPacked: false),
            DurableEnd = segment.End,
            Count = 1,
        };
        mark.Write(header, id);
        segment.File.Write(mark.Offset, header);
        segment.File.Sync();
    }
}
