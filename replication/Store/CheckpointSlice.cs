using System.Buffers.Binary;
using Gateway.Replication.Checksums;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store;

/// <summary>
/// One slice of a checkpoint, or of a run of old values: <c>magic (4) | version (4) | batch bytes (4) | CRC-32C of the batch (4) | row
/// batch</c>, whole rows in key order.
/// </summary>
internal sealed class CheckpointSlice(int bytesMax = SliceLimits.BytesMax)
{
    private const uint Magic = 0x4B50434E;
    private const uint Version = 1;
    private const int HeadBytes = 16;

    private readonly byte[] _bytes = GC.AllocateUninitializedArray<byte>(bytesMax);

    public int Length { get; private set; } = HeadBytes;

    public bool IsEmpty => Length == HeadBytes;

    /// <summary>False when the row no longer fits.</summary>
    public bool TryAdd(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, RowChange change = RowChange.Put)
    {
        if (Length + RowBatchWriter.EncodedBytesMax(key.Length, value.Length) > _bytes.Length) return false;
        var keyAt = RowBatchWriter.Encode(_bytes.AsSpan(Length), change, key, value);
        Length += keyAt + key.Length + value.Length;
        return true;
    }

    public ReadOnlyMemory<byte> Finish()
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_bytes, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(_bytes.AsSpan(4), Version);
        BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(8), Length - HeadBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(
            _bytes.AsSpan(12), Crc32C.Compute(_bytes.AsSpan(HeadBytes, Length - HeadBytes)));
        return _bytes.AsMemory(0, Length);
    }

    /// <summary>Of the very bytes that are written, not of the rows from which they were copied.</summary>
    public RowSum Sum() => RowSum.Of(new RowBatchReader(_bytes.AsSpan(HeadBytes, Length - HeadBytes)));

    public void Clear() => Length = HeadBytes;

    /// <summary>Reads a slice of rows or old values. Returns the row batch in it.</summary>
    public static async ValueTask<(StoreOutcome Outcome, ReadOnlyMemory<byte> Batch)> ReadAsync(
        SliceRef slice, ISliceSource slices, CancellationToken cancellation)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(slice.Length);
        var outcome = await slices.ReadSliceAsync(slice, 0, bytes, cancellation);
        if (outcome != StoreOutcome.Ok) return (outcome, default);
        return TryRead(bytes, out var batch) ? (StoreOutcome.Ok, batch) : (StoreOutcome.Damaged, default);
    }

    public static bool TryRead(ReadOnlyMemory<byte> bytes, out ReadOnlyMemory<byte> batch)
    {
        batch = default;
        var slice = bytes.Span;
        if (slice.Length < HeadBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(slice) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(slice[4..]) != Version
            || BinaryPrimitives.ReadInt32LittleEndian(slice[8..]) != slice.Length - HeadBytes
            || BinaryPrimitives.ReadUInt32LittleEndian(slice[12..]) != Crc32C.Compute(slice[HeadBytes..]))
        {
            return false;
        }

        batch = bytes[HeadBytes..];
        return true;
    }
}
