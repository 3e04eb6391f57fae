using System.Buffers.Binary;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Slices;

/// <summary>
/// Finds the records of a segment at start: from its footer, or from one header to the next. Data is read where it may never have
/// been flushed; what rotted elsewhere is found when it is read.
/// </summary>
/// <param name="segment">Receives its records and its end.</param>
/// <param name="readsAll">Reads all data of a segment without a footer.</param>
internal sealed class SliceScan(SliceSegment segment, bool readsAll = false)
{
    /// <summary>Packed records and those of discards lie side by side, often thousands of them.</summary>
    private const int RunReadBytes = 64 << 10;

    private long _headersOffset;
    private int _headersBytes;
    private long _usedEnd;

    // Most segments have a footer and no discards.
    private byte[] Data => field ??= GC.AllocateUninitializedArray<byte>((int)Math.Min(1 << 20, segment.Bytes));

    private byte[] Headers => field ??= GC.AllocateUninitializedArray<byte>(RunReadBytes);

    public List<(SliceId Id, SlicePlace Place)> Slices { get; } = [];

    public List<SliceId> Discarded { get; } = [];

    /// <summary>Records that were acknowledged and cannot even be named.</summary>
    public int LostRecords { get; private set; }

    /// <summary>Traces of unacknowledged writes lie behind the end: nothing more may be written here.</summary>
    public bool IsTorn { get; private set; }

    public void Run()
    {
        if (ReadFooter())
        {
            ReadAllDiscards();
            return;
        }

        var found = FindRecords();
        var provenEnd = found.Count == 0 ? 0 : found.Max(r => r.DurableEnd);
        foreach (var record in found)
        {
            if (record.Offset < segment.End) continue; // Inside the data of another record.
            if (!MayFollow(segment.End, record.Offset))
            {
                if (segment.End >= provenEnd) break;
                LostRecords++;
            }

            if (!Take(record, provenEnd)) break;
        }

        IsTorn = _usedEnd > segment.End;
    }

    /// <summary>Only the discards that the segment's known records name.</summary>
    public void ReadAllDiscards()
    {
        foreach (var (offset, _, length) in segment.Records)
        {
            if (length == 0) ReadDiscards(offset);
        }
    }

    /// <summary>The ids a record of discards names.</summary>
    private void ReadDiscards(long offset)
    {
        var header = ReadHeader(offset, RunReadBytes);
        if (!SliceRecord.TryRead(header, segment.Sequence, offset, out var record))
        {
            LostRecords++;
            return;
        }

        for (var i = 0; i < record.Count; i++) Discarded.Add(SliceRecord.DiscardedId(header, i));
    }

    /// <summary>The block at an offset; reads up to so many bytes unless it is among those read last.</summary>
    private ReadOnlySpan<byte> ReadHeader(long offset, int bytesMax)
    {
        if (offset < _headersOffset || offset + SliceRecord.HeaderBytes > _headersOffset + _headersBytes)
        {
            var bytes = (int)Math.Clamp(segment.Bytes - offset, 0, bytesMax);
            (_headersOffset, _headersBytes) = (offset, segment.File.ReadMedium(offset, Headers.AsSpan(0, bytes)));
            if (_headersBytes < SliceRecord.HeaderBytes) return default;
        }

        return Headers.AsSpan((int)(offset - _headersOffset), SliceRecord.HeaderBytes);
    }

    /// <summary>Reads the records without their discards. False if there is no intact footer.</summary>
    public bool ReadFooter()
    {
        var trailer = new byte[SliceFormat.TrailerBytes];
        if (segment.File.ReadMedium(segment.Bytes - SliceFormat.BlockBytes, trailer) < trailer.Length
            || !SliceFormat.TryReadTrailer(trailer, segment.Sequence, out var offset, out var entries, out var crc)
            || entries < 0 || offset < 0 || offset + (long)entries * SliceFormat.FooterEntryBytes > segment.Bytes)
        {
            return false;
        }

        var footer = new byte[entries * SliceFormat.FooterEntryBytes];
        if (segment.File.ReadMedium(offset, footer) < footer.Length || Crc32C.Compute(footer) != crc) return false;

        segment.IsSealed = true;
        segment.End = segment.DurableEnd = offset;
        for (var at = 0; at < footer.Length; at += SliceFormat.FooterEntryBytes)
        {
            var entry = footer.AsSpan(at);
            var id = new SliceId(
                BinaryPrimitives.ReadUInt64LittleEndian(entry), BinaryPrimitives.ReadUInt64LittleEndian(entry[8..]));
            var recordOffset = BinaryPrimitives.ReadInt64LittleEndian(entry[16..]);
            var length = BinaryPrimitives.ReadInt32LittleEndian(entry[24..]);
            var isDamaged = BinaryPrimitives.ReadInt32LittleEndian(entry[28..]) != 0;
            segment.AddRecord(recordOffset, id, length);
            segment.HasEndMark = offset > SliceRecord.EndOf(recordOffset, length);
            if (length > 0) Add(id, recordOffset, length, isDamaged);
        }

        return true;
    }

    private void Add(SliceId id, long offset, int length, bool isDamaged) =>
        Slices.Add((id, new SlicePlace(segment.Sequence, offset, length, isDamaged ? SliceState.Damaged : SliceState.Live)));

    /// <summary>Each record shows where the next one begins. Behind the last, every intact header is looked for.</summary>
    public List<SliceRecord> FindRecords()
    {
        var found = new List<SliceRecord>();
        var readBytes = SliceRecord.HeaderBytes;
        while (TryReadNext(readBytes, out var record))
        {
            found.Add(record);
            _usedEnd = record.End;
            var isSmall = record.Kind == SliceRecordKind.Discards || SliceRecord.IsPackedAt(record.Offset);
            readBytes = isSmall ? RunReadBytes : SliceRecord.HeaderBytes;
        }

        FindBehind(_usedEnd, found);
        return found;
    }

    private static bool MayFollow(long end, long offset) => offset == SliceRecord.PackedOffsetBehind(end)
        || offset == SliceFormat.AlignUp(end) || offset == SliceRecord.PackedOffsetBehind(SliceFormat.AlignUp(end));

    // The rest of a block is skipped only if it is empty. Behind a damaged header, it may hold further records.
    private bool TryReadNext(int readBytes, out SliceRecord record)
    {
        var next = SliceFormat.AlignUp(_usedEnd);
        return TryReadAt(_usedEnd, readBytes, out record)
            || (ReadHeader(_usedEnd, readBytes) is { IsEmpty: false } rest && !rest[..(int)(next - _usedEnd)].ContainsAnyExcept((byte)0)
                && TryReadAt(next, readBytes, out record));
    }

    // In either form.
    private bool TryReadAt(long end, int readBytes, out SliceRecord record)
    {
        var packed = SliceRecord.PackedOffsetBehind(end);
        var bytes = ReadHeader(end, readBytes);
        return SliceRecord.TryRead(bytes, segment.Sequence, end, out record)
            || (!bytes.IsEmpty && SliceRecord.TryRead(bytes[(int)(packed - end)..], segment.Sequence, packed, out record));
    }

    private void FindBehind(long end, List<SliceRecord> found)
    {
        // Most of it was allocated and never written.
        for (var at = FindWritten(end); at < segment.Bytes; at = FindWritten(at + Data.Length))
        {
            var bytes = Data.AsSpan(0, segment.File.ReadMedium(at, Data.AsSpan(0, (int)Math.Min(Data.Length, segment.Bytes - at))));
            if (bytes.LastIndexOfAnyExcept((byte)0) is >= 0 and var last) _usedEnd = at + last + 1;
            for (var from = 0; bytes[from..].IndexOf(SliceRecord.Magic) is >= 0 and var hit; from += hit + 1)
            {
                var offset = at + from + hit;
                if (SliceRecord.TryRead(ReadHeader(offset, RunReadBytes), segment.Sequence, offset, out var record)) found.Add(record);
            }
        }
    }

    private long FindWritten(long offset) =>
        offset >= segment.Bytes ? offset : Math.Max(offset, segment.File.FindWritten(offset) & -SliceFormat.BlockBytes);

    /// <summary>False when the record was never acknowledged: the segment ends before it.</summary>
    private bool Take(SliceRecord record, long provenEnd)
    {
        if (record.Kind == SliceRecordKind.Discards)
        {
            segment.AddRecord(record.Offset, default, 0);
            segment.End = record.End;
            ReadDiscards(record.Offset);
            return true;
        }

        var isIntact = !readsAll && record.End <= provenEnd || IsDataIntact(record);
        if (!isIntact && record.End > provenEnd) return false;

        segment.AddRecord(record.Offset, record.Slice.Id, record.Slice.Length);
        segment.End = record.End;
        Add(record.Slice.Id, record.Offset, record.Slice.Length, !isIntact);
        return true;
    }

    private bool IsDataIntact(SliceRecord record)
    {
        var crcs = SliceRecord.BlockCrcs(ReadHeader(record.Offset, SliceRecord.HeaderBytes), record.Count);
        for (var block = 0; block < record.Count; block++)
        {
            var at = block * SliceLimits.BlockBytes;
            var bytes = Data.AsSpan(0, Math.Min(SliceLimits.BlockBytes, record.Slice.Length - at));
            if (segment.File.ReadMedium(record.Offset + SliceRecord.HeaderBytesAt(record.Offset) + at, bytes) < bytes.Length
                || Crc32C.Compute(bytes) != crcs[block])
            {
                return false;
            }
        }

        return true;
    }
}
