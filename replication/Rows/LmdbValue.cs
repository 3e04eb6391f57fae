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

    /// <summary>Deletes a row that must exist. Returns the result of LMDB.</summary>
    public static int Delete(nint cursor, ReadOnlySpan<byte> key)
    {
        fixed (byte* keyData = key)
        {
            var wanted = new Lmdb.Bytes(keyData, key.Length);
            var result = Lmdb.MoveCursor(cursor, &wanted, null, Lmdb.ToKey);
            return result == 0 ? Lmdb.DeleteAtCursor(cursor, 0) : result == Lmdb.NotFound ? Lmdb.Corrupted : result;
        }
    }

    /// <summary>Checks a stored value, and takes the checksum off.</summary>
    public static bool TryUnwrap(scoped ReadOnlySpan<byte> key, scoped ref ReadOnlySpan<byte> stored)
    {
        if (stored.Length < CrcBytes) return false;
        var crc = BinaryPrimitives.ReadUInt32LittleEndian(stored[^CrcBytes..]);
        stored = stored[..^CrcBytes];
        return CrcOf(key, stored) == crc;
    }

    public static uint CrcOf(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Crc32C.Append(Crc32C.Append((uint)key.Length, key), value);
}
