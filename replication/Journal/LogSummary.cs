using System.Buffers.Binary;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Journal;

/// <summary>
/// What the log held when a segment was begun; the payload of the segment's first group. A start reads that segment, and nothing of
/// those before it. All of them were flushed before the summary was written, and nothing in them was known to be damaged.
/// </summary>
/// <remarks>
/// <code>
/// CRC of the rest (4) | flags (4): 1, the base's chain is known | base: index, epoch, chain (24)
/// | last entry: index (8), segment (4), offset (4), chain (8), payload bytes (4) | runs (4) | segments (4)
/// | runs: first, epoch, segment (24 each)
/// | segments: sequence, end, last index (24 each)
/// </code>
/// </remarks>
internal sealed record LogSummary
{
    private const int FixedBytes = 68;
    private const int ItemBytes = 24;
    private const uint BaseChainKnown = 1;

    public required LogBase Base { get; init; }

    public required bool IsBaseChainKnown { get; init; }

    public required ulong LastIndex { get; init; }

    /// <summary>Where the last entry lies, when there is one.</summary>
    public required EntrySlot Last { get; init; }

    public required IReadOnlyList<EntryRun> Runs { get; init; }

    /// <summary>The segments before this one.</summary>
    public required IReadOnlyList<LeftSegment> Segments { get; init; }

    public int Bytes => FixedBytes + (Runs.Count + Segments.Count) * ItemBytes;

    /// <summary>Describes the log as it is, with the segments up to now.</summary>
    public static LogSummary Of(EntryIndex index, IEnumerable<JournalSegment> segments) => new()
    {
        Base = index.Base,
        IsBaseChainKnown = index.IsBaseChainKnown,
        LastIndex = index.LastIndex,
        Last = index.LastIndex == index.Base.Index ? default : index[index.LastIndex],
        Runs = [.. index.Runs],
        Segments = [.. segments.Select(segment => new LeftSegment(segment.Sequence, segment.End, segment.LastIndex))],
    };

    public void Write(Span<byte> to)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(to[4..], IsBaseChainKnown ? BaseChainKnown : 0);
        WriteItem(to[8..], Base.Index, Base.Epoch, Base.Chain);
        BinaryPrimitives.WriteUInt64LittleEndian(to[32..], LastIndex);
        BinaryPrimitives.WriteUInt32LittleEndian(to[40..], Last.Segment);
        BinaryPrimitives.WriteUInt32LittleEndian(to[44..], Last.Offset);
        BinaryPrimitives.WriteUInt64LittleEndian(to[48..], Last.Chain);
        BinaryPrimitives.WriteInt32LittleEndian(to[56..], Last.PayloadBytes);
        BinaryPrimitives.WriteInt32LittleEndian(to[60..], Runs.Count);
        BinaryPrimitives.WriteInt32LittleEndian(to[64..], Segments.Count);
        var at = FixedBytes;
        foreach (var run in Runs) WriteItem(Next(to, ref at), run.First, run.Epoch, run.Segment);
        foreach (var segment in Segments) WriteItem(Next(to, ref at), segment.Sequence, (ulong)segment.End, segment.LastIndex);
        BinaryPrimitives.WriteUInt32LittleEndian(to, Crc32C.Compute(to[4..at]));
    }

    /// <summary>The summary in the first group of a segment; null when there is none.</summary>
    public static LogSummary? ReadFrom(JournalSegment segment)
    {
        if (!segment.IsWhole) return null;

        var bytes = new byte[JournalFormat.OpeningBytesMax(segment.Bytes)];
        var head = bytes.AsSpan(0, JournalFormat.BlockBytes);
        segment.File.ReadMedium(segment.DataOffset, head);
        if (!GroupHeader.TryRead(head, segment.Sequence, segment.Bytes, out var group)
            || group.Kind != GroupKind.Open || group.GroupBytes > bytes.Length)
        {
            return null;
        }

        segment.Read(segment.DataOffset, bytes.AsSpan(0, group.GroupBytes), fromMedium: true);
        return TryRead(bytes.AsSpan(GroupHeader.Bytes, group.GroupBytes - GroupHeader.Bytes));
    }

    /// <summary>Null when the bytes are not a complete summary.</summary>
    public static LogSummary? TryRead(ReadOnlySpan<byte> from)
    {
        if (from.Length < FixedBytes || BinaryPrimitives.ReadUInt32LittleEndian(from) != Crc32C.Compute(from[4..])) return null;

        // Unknown flags come from a later version, whose summary cannot be used.
        var flags = BinaryPrimitives.ReadUInt32LittleEndian(from[4..]);
        if ((flags & ~BaseChainKnown) != 0) return null;

        var runs = new EntryRun[BinaryPrimitives.ReadInt32LittleEndian(from[60..])];
        var segments = new LeftSegment[BinaryPrimitives.ReadInt32LittleEndian(from[64..])];
        var at = FixedBytes;
        for (var i = 0; i < runs.Length; i++)
        {
            var (first, epoch, segment) = ReadItem(Next(from, ref at));
            runs[i] = new EntryRun(first, epoch, (uint)segment);
        }

        for (var i = 0; i < segments.Length; i++)
        {
            var (sequence, end, lastIndex) = ReadItem(Next(from, ref at));
            segments[i] = new LeftSegment(sequence, (long)end, lastIndex);
        }

        var (index, baseEpoch, chain) = ReadItem(from[8..]);
        return new LogSummary
        {
            Base = new LogBase(index, baseEpoch, chain),
            IsBaseChainKnown = flags == BaseChainKnown,
            LastIndex = BinaryPrimitives.ReadUInt64LittleEndian(from[32..]),
            Last = EntrySlot.At(
                BinaryPrimitives.ReadUInt32LittleEndian(from[40..]), BinaryPrimitives.ReadUInt32LittleEndian(from[44..]),
                BinaryPrimitives.ReadUInt64LittleEndian(from[48..]), BinaryPrimitives.ReadInt32LittleEndian(from[56..])),
            Runs = runs,
            Segments = segments,
        };
    }

    private static Span<byte> Next(Span<byte> items, ref int at) => items[((at += ItemBytes) - ItemBytes)..];

    private static ReadOnlySpan<byte> Next(ReadOnlySpan<byte> items, ref int at) => items[((at += ItemBytes) - ItemBytes)..];

    private static void WriteItem(Span<byte> to, ulong first, ulong second, ulong third)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(to, first);
        BinaryPrimitives.WriteUInt64LittleEndian(to[8..], second);
        BinaryPrimitives.WriteUInt64LittleEndian(to[16..], third);
    }

    private static (ulong First, ulong Second, ulong Third) ReadItem(ReadOnlySpan<byte> from) => (
        BinaryPrimitives.ReadUInt64LittleEndian(from),
        BinaryPrimitives.ReadUInt64LittleEndian(from[8..]),
        BinaryPrimitives.ReadUInt64LittleEndian(from[16..]));
}
