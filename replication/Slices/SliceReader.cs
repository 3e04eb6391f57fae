using Gateway.Replication.Checksums;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>One copy of a slice as the medium holds it.</summary>
/// <param name="Length">By the copy's header; 0 when absent.</param>
/// <param name="Crc32C">Of the bytes as read, whether they match or not.</param>
public readonly record struct StoredSlice(SliceOutcome Outcome, int Length, uint Crc32C);

/// <summary>Reads and verifies slices. Any thread.</summary>
internal sealed class SliceReader(SliceCatalog catalog)
{
    /// <summary>Checks every block it touches; a mismatch in the page cache is looked up on the medium once more.</summary>
    /// <param name="offset">On a block.</param>
    /// <param name="blockCrcs">Receives the checksums of all blocks when not empty.</param>
    public SliceOutcome Read(SliceRef slice, int offset, Span<byte> destination, Span<uint> blockCrcs)
    {
        var segment = catalog.TryUse(slice.Id, out var place);
        if (segment is null) return SliceOutcome.Absent;
        try
        {
            if (place.State == SliceState.Damaged && destination.Length == slice.Length) return SliceOutcome.Damaged;
            if (TryRead(segment, place, slice, offset, destination, blockCrcs, fromMedium: false)
                || TryRead(segment, place, slice, offset, destination, blockCrcs, fromMedium: true))
            {
                return SliceOutcome.Ok;
            }

            return NoteDamage(slice.Id, place);
        }
        catch (DiskException failure)
        {
            return OutcomeOf(failure, slice.Id, place);
        }
        finally
        {
            segment.EndUse();
        }
    }

    /// <summary>
    /// Reads from memory and checks nothing but the header, for a reader that checks the bytes by the slice's own
    /// checksum. Null when it would wait for the disk, or finds what <see cref="Read"/> should look at.
    /// </summary>
    public SliceOutcome? TryReadCached(SliceRef slice, int offset, Span<byte> destination, Span<uint> blockCrcs)
    {
        var segment = catalog.TryUse(slice.Id, out var place);
        if (segment is null) return SliceOutcome.Absent;
        try
        {
            if (place.State == SliceState.Damaged || place.Length != slice.Length) return null;
            if (!blockCrcs.IsEmpty)
            {
                Span<byte> header = stackalloc byte[place.HeaderBytes];
                if (!segment.File.TryReadCached(place.Offset, header)
                    || !TryReadHeader(header, segment, place, slice.Id, out var record))
                {
                    return null;
                }

                SliceRecord.BlockCrcs(header, record.Count).CopyTo(blockCrcs);
            }

            var at = place.DataOffset + offset;
            return segment.File.TryReadCached(at, destination) ? SliceOutcome.Ok : null;
        }
        finally
        {
            segment.EndUse();
        }
    }

    /// <summary>Reads the whole copy from the medium.</summary>
    /// <param name="window">For a caller that follows the order on the disk.</param>
    public StoredSlice Verify(SliceId id, out SliceRef stored, out Guid volume, Span<byte> buffer, MediumWindow? window = null)
    {
        stored = default;
        volume = default;
        var segment = catalog.TryUse(id, out var place);
        if (segment is null) return new StoredSlice(SliceOutcome.Absent, 0, 0);
        try
        {
            Span<byte> header = stackalloc byte[place.HeaderBytes];
            var data = buffer[..place.Length];
            var record = default(SliceRecord);
            var isIntact = window?.TryRead(segment, place, header, data) == true && IsIntact(header, data)
                || TryReadMedium(segment, place, header, data) && IsIntact(header, data);
            if (isIntact) (stored, volume) = (record.Slice, record.Volume);
            return new StoredSlice(
                isIntact ? SliceOutcome.Ok : NoteDamage(id, place), place.Length, Crc32C.Compute(data));

            bool IsIntact(ReadOnlySpan<byte> head, ReadOnlySpan<byte> content) =>
                TryReadHeader(head, segment, place, id, out record) && Matches(head, record, content, 0);
        }
        catch (DiskException failure)
        {
            return new StoredSlice(OutcomeOf(failure, id, place), place.Length, 0);
        }
        finally
        {
            segment.EndUse();
        }
    }

    /// <summary>The records of a segment that the caller uses, by offset. Null if the process has too many open files.</summary>
    public IReadOnlyList<FooterEntry>? ReadRecords(SliceSegment segment)
    {
        if (segment.CopyRecords() is { } records) return records;

        try
        {
            var unread = segment.AsUnread();
            return new SliceScan(unread).ReadFooter() ? unread.Records : catalog.SearchRecords(segment);
        }
        catch (DiskException failure)
        {
            return failure.Fault == DiskFault.TooManyFiles ? null : catalog.SearchRecords(segment);
        }
    }

    // A sector that cannot be read is a damaged copy, not a violated invariant. A lack of descriptors says nothing about the copy.
    private SliceOutcome OutcomeOf(DiskException failure, SliceId id, SlicePlace place) =>
        failure.Fault == DiskFault.TooManyFiles ? SliceOutcome.Failed : NoteDamage(id, place);

    // A slice that was discarded during the read may have lost its bytes by then.
    private SliceOutcome NoteDamage(SliceId id, SlicePlace place)
    {
        catalog.MarkDamaged(id, place);
        return catalog.Find(id).State is SliceState.Live or SliceState.Damaged ? SliceOutcome.Damaged : SliceOutcome.Absent;
    }

    private static bool TryRead(
        SliceSegment segment, SlicePlace place, SliceRef slice, int offset, Span<byte> destination, Span<uint> blockCrcs,
        bool fromMedium)
    {
        Span<byte> header = stackalloc byte[place.HeaderBytes];
        var got = fromMedium ? segment.File.ReadMedium(place.Offset, header) : segment.File.Read(place.Offset, header);
        if (got != header.Length || !TryReadHeader(header, segment, place, slice.Id, out var record)
            || record.Slice != slice)
        {
            return false;
        }

        var at = place.DataOffset + offset;
        got = fromMedium ? segment.File.ReadMedium(at, destination) : segment.File.Read(at, destination);
        if (got != destination.Length || !Matches(header, record, destination, offset / SliceLimits.BlockBytes))
            return false;

        if (!blockCrcs.IsEmpty) SliceRecord.BlockCrcs(header, record.Count).CopyTo(blockCrcs);
        return true;
    }

    private static bool TryReadMedium(SliceSegment segment, SlicePlace place, Span<byte> header, Span<byte> data) =>
        segment.File.ReadMedium(place.Offset, header) == header.Length && segment.File.ReadMedium(place.DataOffset, data) == data.Length;

    private static bool TryReadHeader(
        ReadOnlySpan<byte> header, SliceSegment segment, SlicePlace place, SliceId id, out SliceRecord record) =>
        SliceRecord.TryRead(header, segment.Sequence, place.Offset, out record)
        && record.Kind == SliceRecordKind.Slice && record.Slice.Id == id && record.Slice.Length == place.Length;

    private static bool Matches(ReadOnlySpan<byte> header, SliceRecord record, ReadOnlySpan<byte> data, int firstBlock)
    {
        var crcs = SliceRecord.BlockCrcs(header, record.Count);
        for (var block = firstBlock; !data.IsEmpty; block++)
        {
            var count = Math.Min(data.Length, SliceLimits.BlockBytes);
            if (Crc32C.Compute(data[..count]) != crcs[block]) return false;
            data = data[count..];
        }

        return true;
    }
}
