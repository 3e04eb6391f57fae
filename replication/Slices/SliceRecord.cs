using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Slices;

internal enum SliceRecordKind : byte
{
    /// <summary>A slice: its header, and its data behind it.</summary>
    Slice = 1,

    /// <summary>Ids of discarded slices, in the header block; no data.</summary>
    Discards = 2,
}

/// <summary>The header of a record: identity, and the CRC-32C of each 32 KiB block of the data or the discarded ids.</summary>
/// <remarks>
/// On the grid of 4 KiB, it takes a whole block. A small slice is packed instead: its short header follows the record before it, always
/// off the grid. So the offset tells the two forms apart, also in footers and in the index.
/// </remarks>
internal readonly record struct SliceRecord
{
    public const int HeaderBytes = SliceFormat.BlockBytes;

    /// <summary>Of the longest slice, with its header.</summary>
    public const long LongestBytes = HeaderBytes + SliceLimits.BytesMax;

    public const int DiscardsMax = (HeaderBytes - FixedBytes - 4) / SliceId.Bytes;

    /// <summary>With the checksum of one block.</summary>
    public const int PackedHeaderBytes = FixedBytes + 4 + 4;

    private const int FixedBytes = 80;
    private const byte PackedVersion = 2;

    /// <summary>A packed record ends at a multiple of this, and begins half of it behind one.</summary>
    private const int PackedAlignment = 16;

    public static ReadOnlySpan<byte> Magic => "NSR1"u8;

    public required SliceRecordKind Kind { get; init; }

    /// <summary>Sequence of the segment; a record with another sequence is invalid.</summary>
    public required uint Segment { get; init; }

    public required long Offset { get; init; }

    /// <summary>The segment was flushed up to here before this record was written: what lies before it was acknowledged.</summary>
    public required long DurableEnd { get; init; }

    public Guid Volume { get; init; }

    public SliceRef Slice { get; init; }

    /// <summary>Blocks of a slice, or discarded ids.</summary>
    public int Count { get; init; }

    public long End => EndOf(Offset, Kind == SliceRecordKind.Slice ? Slice.Length : 0);

    public static bool IsPackedAt(long offset) => offset % SliceFormat.BlockBytes != 0;

    public static long PackedOffsetBehind(long end) => end + PackedAlignment / 2;

    public static int HeaderBytesAt(long offset) => IsPackedAt(offset) ? PackedHeaderBytes : HeaderBytes;

    public static long EndOf(long offset, int length) =>
        IsPackedAt(offset) ? (offset + PackedHeaderBytes + length + PackedAlignment - 1) & -PackedAlignment : offset + BytesOf(length);

    /// <summary>Bytes of a record with so much data on the grid. Reading a packed one costs about as much.</summary>
    public static long BytesOf(int length) => HeaderBytes + SliceFormat.AlignUp(length);

    public static int BlocksOf(int length) => (length + SliceLimits.BlockBytes - 1) / SliceLimits.BlockBytes;

    public static void ComputeBlockCrcs(ReadOnlySpan<byte> data, Span<uint> crcs)
    {
        for (var block = 0; !data.IsEmpty; block++)
        {
            var count = Math.Min(data.Length, SliceLimits.BlockBytes);
            crcs[block] = Crc32C.Compute(data[..count]);
            data = data[count..];
        }
    }

    /// <summary>Writes the whole header; the array follows the fixed part.</summary>
    public void Write(Span<byte> to, ReadOnlySpan<byte> array)
    {
        to = to[..HeaderBytesAt(Offset)];
        to.Clear();
        Magic.CopyTo(to);
        to[4] = (byte)Kind;
        to[5] = VersionAt(Offset);
        BinaryPrimitives.WriteUInt32LittleEndian(to[8..], Segment);
        BinaryPrimitives.WriteInt32LittleEndian(to[12..], Count);
        BinaryPrimitives.WriteInt64LittleEndian(to[16..], Offset);
        BinaryPrimitives.WriteInt64LittleEndian(to[24..], DurableEnd);
        Volume.TryWriteBytes(to[32..]);
        Slice.Write(to[48..]);
        array.CopyTo(to[FixedBytes..]);
        BinaryPrimitives.WriteUInt32LittleEndian(to[^4..], Crc32C.Compute(to[..^4]));
    }

    /// <summary>False when the block is not a record of this segment at this offset.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, uint segment, long offset, out SliceRecord record)
    {
        record = default;
        var bytes = HeaderBytesAt(offset);
        if (from.Length < bytes || !from.StartsWith(Magic) || from[5] != VersionAt(offset)
            || BinaryPrimitives.ReadUInt32LittleEndian(from[8..]) != segment
            || BinaryPrimitives.ReadInt64LittleEndian(from[16..]) != offset
            || BinaryPrimitives.ReadUInt32LittleEndian(from[(bytes - 4)..]) != Crc32C.Compute(from[..(bytes - 4)]))
        {
            return false;
        }

        record = new SliceRecord
        {
            Kind = (SliceRecordKind)from[4],
            Segment = segment,
            Offset = offset,
            Count = BinaryPrimitives.ReadInt32LittleEndian(from[12..]),
            DurableEnd = BinaryPrimitives.ReadInt64LittleEndian(from[24..]),
            Volume = new Guid(from.Slice(32, 16)),
            Slice = SliceRef.Read(from[48..]),
        };
        return record.IsSane && (!IsPackedAt(offset) || record is { Kind: SliceRecordKind.Slice, Count: 1 });
    }

    public static ReadOnlySpan<uint> BlockCrcs(ReadOnlySpan<byte> header, int count) =>
        MemoryMarshal.Cast<byte, uint>(header.Slice(FixedBytes, count * sizeof(uint)));

    public static SliceId DiscardedId(ReadOnlySpan<byte> header, int at)
    {
        var from = header[(FixedBytes + at * SliceId.Bytes)..];
        return new SliceId(
            BinaryPrimitives.ReadUInt64LittleEndian(from), BinaryPrimitives.ReadUInt64LittleEndian(from[8..]));
    }

    public static void WriteDiscardedId(Span<byte> array, int at, SliceId id)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(array[(at * SliceId.Bytes)..], id.Epoch);
        BinaryPrimitives.WriteUInt64LittleEndian(array[(at * SliceId.Bytes + 8)..], id.Sequence);
    }

    private static byte VersionAt(long offset) => IsPackedAt(offset) ? PackedVersion : SliceFormat.Version;

    private bool IsSane => Kind switch
    {
        SliceRecordKind.Slice => Slice.Length is > 0 and <= SliceLimits.BytesMax && Count == BlocksOf(Slice.Length),
        SliceRecordKind.Discards => Count is > 0 and <= DiscardsMax,
        _ => false,
    };
}
