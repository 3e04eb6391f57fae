using System.Buffers.Binary;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows;

/// <summary>
/// What is stored beside the rows, in the same transaction, 8 bytes each: format, index, epoch, chain, count, set hash, first whole run,
/// bytes of the open run, last unchecked entry; then a checksum as for a row. Its key is longer than a row's may be and sorts behind all
/// of them. Format 1 ends with the set hash, and format 2 with the bytes of the open run. In both, no value has a checksum.
/// </summary>
/// <param name="Position">The last applied journal entry.</param>
/// <param name="Count">Number of rows.</param>
/// <param name="SetHash">Of all rows.</param>
/// <param name="WholeSince">The first run whose table has all its old values.</param>
/// <param name="OpenRunBytes">Size of the old values in the open run.</param>
/// <param name="UncheckedThrough">See <see cref="IRowStore.UncheckedThrough"/>.</param>
internal readonly record struct LmdbMeta(
    AppliedPosition Position, long Count, ulong SetHash, uint WholeSince, long OpenRunBytes, ulong UncheckedThrough)
{
    public const int KeyBytes = RowLimits.KeyBytesMax + 1;

    private const int FirstBytes = 48;
    private const int SecondBytes = 64;
    private const int Bytes = 72;
    private const ulong Format = 3;

    private static readonly byte[] Key = [.. Enumerable.Repeat((byte)0xFF, KeyBytes)];

    /// <summary>The tables of the runs are entries in the table of the rows too.</summary>
    public static IReadOnlyList<byte[]> TableNames { get; } =
        [.. Enumerable.Range('0', LmdbEnvironment.RunTablesCount).Select(digit => (byte[])[.. Key, (byte)digit])];

    /// <summary>The file is of format 1 or 2.</summary>
    public bool LacksChecksums { get; private init; }

    /// <summary>True for this key, and for the names of tables, which begin with it.</summary>
    public static bool IsBesideRows(ReadOnlySpan<byte> key) => key.Length <= KeyBytes + 1 && key.StartsWith(Key);

    /// <exception cref="LmdbException">It is damaged, or of a newer format.</exception>
    public static LmdbMeta Read(LmdbTree rows)
    {
        var exists = rows.TryGetUnchecked(Key, out var value);
        var meta = exists ? Parse(value) ?? throw rows.Pages.Damage.Note("their position is damaged or in another format") : default;

        // A position or a table whose key is damaged would pass for one that was never written.
        var beside = LmdbEnvironment.RunTablesCount + (exists ? 1 : 0);
        rows.Pages.Require(rows.Record.Entries <= unchecked((ulong)(meta.Count + beside)), "the file has more rows than it counts");
        return meta;
    }

    /// <summary>To be called before any transaction, which changes the pages of these keys.</summary>
    public static void CheckPages(LmdbTree rows) => new WriteCheck(rows).BeforeDelete(Key, end: default);

    public unsafe void Write(nint transaction, uint table)
    {
        Span<byte> bytes = stackalloc byte[Bytes + LmdbValue.CrcBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Format);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], Position.Index);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], Position.Epoch);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[24..], Position.Chain);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[32..], Count);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[40..], SetHash);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[48..], WholeSince);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[56..], OpenRunBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[64..], UncheckedThrough);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[Bytes..], LmdbValue.CrcOf(Key, bytes[..Bytes]));
        fixed (byte* keyData = Key, data = bytes)
        {
            var key = new Lmdb.Bytes(keyData, KeyBytes);
            var value = new Lmdb.Bytes(data, bytes.Length);
            Lmdb.Check(Lmdb.Put(transaction, table, &key, &value, 0), "put");
        }
    }

    private static LmdbMeta? Parse(ReadOnlySpan<byte> value)
    {
        var format = value.Length switch
        {
            FirstBytes => 1UL,
            SecondBytes => 2UL,
            Bytes + LmdbValue.CrcBytes when LmdbValue.TryUnwrap(Key, ref value) => Format,
            _ => 0UL,
        };
        if (format == 0 || BinaryPrimitives.ReadUInt64LittleEndian(value) != format) return null;

        // What an earlier format lacks is zero.
        Span<byte> bytes = stackalloc byte[Bytes];
        bytes.Clear();
        value.CopyTo(bytes);
        return new LmdbMeta(
            new AppliedPosition(
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
                BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..])),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[32..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[40..]),
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[48..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[56..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[64..]))
        {
            LacksChecksums = format < Format,
        };
    }
}
