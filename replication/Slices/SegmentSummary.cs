using System.Buffers.Binary;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Slices;

/// <summary>What a start needs to know of a final segment. An index file is a list of these (journal-format.md).</summary>
internal sealed record SegmentSummary(
    uint Sequence, long Bytes, bool HasEndMark, List<(SliceId Id, SlicePlace Place)> Slices, List<SliceId> Discarded)
{
    private const uint Magic = 0x31_49_53_4E; // "NSI1"
    private const int HeadBytes = 21;
    private const int SliceBytes = SliceId.Bytes + 8;

    public int EncodedBytes => HeadBytes + Slices.Count * SliceBytes + Discarded.Count * SliceId.Bytes;

    /// <summary>Reads it from the medium. Null if the footer or a record of discards is damaged.</summary>
    public static SegmentSummary? Read(SliceSegment segment)
    {
        var unread = segment.AsUnread();
        var scan = new SliceScan(unread);
        if (!scan.ReadFooter()) return null;

        scan.ReadAllDiscards();
        return scan.LostRecords > 0 ? null : new(segment.Sequence, segment.Bytes, unread.HasEndMark, scan.Slices, scan.Discarded);
    }

    public static byte[] Encode(List<SegmentSummary> summaries)
    {
        var file = new byte[summaries.Sum(summary => summary.EncodedBytes) + 2 * sizeof(uint)];
        using var writer = new BinaryWriter(new MemoryStream(file));
        writer.Write(Magic);
        foreach (var summary in summaries) summary.Write(writer);
        writer.Write(Crc32C.Compute(file.AsSpan(..^sizeof(uint))));
        return file;
    }

    /// <summary>Null if the file is damaged, or of another version.</summary>
    public static List<SegmentSummary>? Decode(byte[] file)
    {
        var end = file.Length - sizeof(uint);
        if (end < sizeof(uint) || BinaryPrimitives.ReadUInt32LittleEndian(file.AsSpan(end)) != Crc32C.Compute(file.AsSpan(0, end)))
            return null;

        using var reader = new BinaryReader(new MemoryStream(file, 0, end));
        if (reader.ReadUInt32() != Magic) return null;

        var summaries = new List<SegmentSummary>();
        while (end - reader.BaseStream.Position is > 0 and var bytesLeft)
        {
            if (Read(reader, bytesLeft) is not { } summary) return null;
            summaries.Add(summary);
        }

        return summaries;
    }

    private static SegmentSummary? Read(BinaryReader reader, long bytesLeft)
    {
        if (bytesLeft < HeadBytes) return null;

        var (slices, discards) = (reader.ReadUInt32(), reader.ReadUInt32());
        if (HeadBytes + (long)slices * SliceBytes + (long)discards * SliceId.Bytes > bytesLeft) return null;

        var read = new SegmentSummary(reader.ReadUInt32(), reader.ReadInt64(), reader.ReadBoolean(), new((int)slices), new((int)discards));
        for (var i = 0; i < slices; i++)
        {
            var (id, offset, length) = (ReadId(reader), reader.ReadUInt32(), reader.ReadInt32());
            var state = length < 0 ? SliceState.Damaged : SliceState.Live;
            read.Slices.Add((id, new SlicePlace(read.Sequence, offset, length & int.MaxValue, state)));
        }

        for (var i = 0; i < discards; i++) read.Discarded.Add(ReadId(reader));
        return read;
    }

    private static SliceId ReadId(BinaryReader reader) => new(reader.ReadUInt64(), reader.ReadUInt64());

    private static void WriteId(BinaryWriter writer, SliceId id)
    {
        writer.Write(id.Epoch);
        writer.Write(id.Sequence);
    }

    private void Write(BinaryWriter writer)
    {
        writer.Write(Slices.Count);
        writer.Write(Discarded.Count);
        writer.Write(Sequence);
        writer.Write(Bytes);
        writer.Write(HasEndMark);
        foreach (var (id, place) in Slices)
        {
            WriteId(writer, id);
            writer.Write((uint)place.Offset);
            writer.Write(place.State == SliceState.Damaged ? place.Length | int.MinValue : place.Length);
        }

        foreach (var id in Discarded) WriteId(writer, id);
    }
}
