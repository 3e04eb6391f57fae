using System.Buffers;
using Gateway.Replication.Disks;

namespace Gateway.Replication.Journal;

/// <summary>One segment file of a log.</summary>
internal sealed class JournalSegment(ulong sequence, string name, IDiskFile file) : IDisposable
{
    private SegmentHeader? _header;

    public ulong Sequence { get; } = sequence;

    /// <summary>Read when it is first needed: a start does not read most segments.</summary>
    public SegmentHeader Header => _header ??= ReadHeader();

    public string Name { get; } = name;

    public IDiskFile File { get; } = file;

    public long Bytes { get; } = file.Length;

    /// <summary>The end of the last group that counts, once nothing more is added; 0 when there is none.</summary>
    public long End { get; set; }

    /// <summary>The highest index that was ever written here. The segment may be deleted when that entry is trimmed.</summary>
    public ulong LastIndex { get; set; }

    public int DataOffset => JournalFormat.DataOffset(Bytes);

    /// <summary>False when the file is too short for a segment.</summary>
    public bool IsWhole =>
        Bytes % JournalFormat.BlockBytes == 0 && Bytes >= JournalFormat.DataOffset(Bytes) + JournalFormat.BlockBytes;

    public UnwrittenSectors Unwritten => new(Header.Previous);

    /// <summary>Reads bytes of a group, from an offset on disk. Returns how many there are.</summary>
    public int Read(long offset, Span<byte> data, bool fromMedium)
    {
        if (!Header.IsSealed) return ReadRaw(offset, data, fromMedium);

        var inSector = (int)(offset % JournalFormat.SectorBytes);
        var end = SealedSectors.OffsetOf(inSector + data.Length - 1) + 1;
        var length = (int)(end + JournalFormat.SectorBytes - 1) / JournalFormat.SectorBytes * JournalFormat.SectorBytes;
        var rented = ArrayPool<byte>.Shared.Rent(length);
        try
        {
            var sectors = rented.AsSpan(0, length);
            if (ReadRaw(offset - inSector, sectors, fromMedium) < length) return 0;
            SealedSectors.Open(sectors, inSector, data);
            return data.Length;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }
    }

    /// <summary>Reads bytes as they are on disk.</summary>
    public int ReadRaw(long offset, Span<byte> bytes, bool fromMedium) =>
        fromMedium ? File.ReadMedium(offset, bytes) : File.Read(offset, bytes);

    /// <summary>
    /// True when the first group and its identifier were never written. So they were never flushed, and nothing after them was
    /// acknowledged.
    /// </summary>
    public bool IsUnused()
    {
        Span<byte> sector = stackalloc byte[JournalFormat.SectorBytes];
        File.ReadMedium(JournalFormat.BlockBytes, sector);
        if (!JournalFormat.IsZero(sector)) return false;

        File.ReadMedium(DataOffset, sector);
        return Unwritten.AreAll(sector);
    }

    /// <summary>Where the history before this segment ends, according to its first group; null when that cannot be read.</summary>
    public (ulong TailSequence, long TailEnd)? ReadOpening()
    {
        if (!IsWhole) return null;

        Span<byte> bytes = stackalloc byte[GroupHeader.Bytes];
        foreach (var offset in (ReadOnlySpan<int>)[DataOffset, JournalFormat.BlockBytes])
        {
            File.ReadMedium(offset, bytes);
            if (GroupHeader.TryRead(bytes, Sequence, Bytes, out var header) && header is { Kind: GroupKind.Open, Ordinal: 0 })
                return (header.TailSequence, header.TailEnd);
        }

        return null;
    }

    public void Dispose() => File.Dispose();

    private SegmentHeader ReadHeader()
    {
        var block = new byte[JournalFormat.BlockBytes];
        File.ReadMedium(0, block);
        if (SegmentHeader.Find(block, Sequence, Bytes) is { } header) return header;

        // The header is damaged. The first identifier shows how the groups are laid out.
        File.ReadMedium(JournalFormat.BlockBytes, block);
        var isPlain = GroupHeader.TryRead(block, Sequence, Bytes, out var first) && !first.IsSealed;
        return new SegmentHeader(Sequence, Bytes, !isPlain, 0);
    }
}
