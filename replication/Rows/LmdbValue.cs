using System.Buffers.Binary;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Rows;

/// <summary>A value as it is stored in LMDB, which has no checksums: <c>value | CRC-32C of key and value (4)</c>.</summary>
/// <remarks>The CRC starts from the length of the key, so it also covers where the key ends.</remarks>
internal static unsafe class LmdbValue
{
    public const int CrcBytes = sizeof(uint);

    /// <summary>Returns the result of LMDB.</summary>
    public static int Put(nint cursor, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint flags)
    {
        // From the source, so that a copy that goes wrong is found too.
        var crc = CrcOf(key, value);
        fixed (byte* keyData = key)
        {
            var wanted = new Lmdb.Bytes(keyData, key.Length);
            var place = new Lmdb.Bytes(null, value.Length + CrcBytes);
            var result = Lmdb.PutAtCursor(cursor, &wanted, &place, flags | Lmdb.PutReserve);
            if (result != 0) return result;

            var stored = new Span<byte>(place.Data, value.Length + CrcBytes);
            value.CopyTo(stored);
            BinaryPrimitives.WriteUInt32LittleEndian(stored[value.Length..], crc);
            return 0;
        }
    }

    /// <summary>Checks a stored value, and takes the checksum off.</summary>
    public static bool TryUnwrap(in Lmdb.Bytes key, ref Lmdb.Bytes stored)
    {
        // A damaged length may reach beyond the file.
        if (stored.Length is < CrcBytes or > RowLimits.ValueBytesMax + CrcBytes) return false;
        var bytes = stored.Span;
        stored.Length -= CrcBytes;
        return CrcOf(key.Span, bytes[..^CrcBytes]) == BinaryPrimitives.ReadUInt32LittleEndian(bytes[^CrcBytes..]);
    }

    public static uint CrcOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Crc32C.Append(Crc32C.Append((uint)key.Length, key), value);
}
