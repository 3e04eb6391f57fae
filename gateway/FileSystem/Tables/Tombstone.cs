using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>
/// The last permissions and the last directory of a deleted inode. They decide who may read its earlier versions. History cannot supply
/// them: it lacks the changes within the second of the deletion, and those between two old snapshots.
/// </summary>
/// <remarks>
/// <code>
/// 'g' | inode BE     0x01 | moment LE (4) | directory LE | lengths of name, I row and W row (1 each) | name | I row | W row | Z row
/// </code>
/// The spans are valid as long as the row is.
/// </remarks>
internal readonly ref struct Tombstone
{
    private const byte Version = 1;
    private const int HeadBytes = 1 + 4 + 8 + 3;

    private readonly ReadOnlySpan<byte> _row;

    public Tombstone(ReadOnlySpan<byte> row) =>
        _row = row.Length > HeadBytes && row[0] == Version && HeadBytes + row[13] + row[14] + row[15] <= row.Length
            ? row
            : throw new InvalidDataException("A tombstone row is malformed.");

    /// <summary>Number of the moment in which the inode lost its last name.</summary>
    public uint Gone => BinaryPrimitives.ReadUInt32LittleEndian(_row[1..]);

    public ulong Directory => BinaryPrimitives.ReadUInt64LittleEndian(_row[5..]);

    /// <summary>The name under which another inode replaced this one. Empty if it was only removed.</summary>
    public ReadOnlySpan<byte> ReplacedName => _row.Slice(HeadBytes, _row[13]);

    public ReadOnlySpan<byte> InodeRow => _row.Slice(HeadBytes + _row[13], _row[14]);

    /// <summary>Empty unless the inode was a directory with a quota.</summary>
    public ReadOnlySpan<byte> AccountRow => _row.Slice(HeadBytes + _row[13] + _row[14], _row[15]);

    /// <summary>Empty if the inode had only permission bits.</summary>
    public ReadOnlySpan<byte> DescriptorRow => _row[(HeadBytes + _row[13] + _row[14] + _row[15])..];

    public static bool TryGet(IRowReader rows, ulong number, out Tombstone tombstone)
    {
        var found = rows.TryGet(RowKeys.One(RowKeys.TombstonePrefix, number), out var row);
        tombstone = found ? new Tombstone(row) : default;
        return found;
    }

    /// <summary>Call when an inode has lost its last name. Does nothing in a volume without history.</summary>
    /// <returns>The bytes that were written.</returns>
    public static int Put(
        MutationContext rows, ulong number, in Inode inode, ulong directory, ReadOnlySpan<byte> replacedName, ReadOnlySpan<byte> account)
    {
        if (!rows.TryGet(HistoryRow.Key, out _)) return 0;

        var moment = Moment.FindPresent(rows).Number;
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        scoped ReadOnlySpan<byte> descriptor = default;
        if ((inode.Flags & (InodeFlags.HasDescriptor | InodeFlags.HasPosixAcls)) != 0)
            rows.TryGet(RowKeys.One(key, RowKeys.DescriptorPrefix, number), out descriptor);

        var bytesMax = HeadBytes + replacedName.Length + Inode.BytesMax + account.Length + descriptor.Length;
        var row = bytesMax <= 1024 ? stackalloc byte[bytesMax] : new byte[bytesMax];
        row[0] = Version;
        BinaryPrimitives.WriteUInt32LittleEndian(row[1..], moment);
        BinaryPrimitives.WriteUInt64LittleEndian(row[5..], directory);
        row[13] = (byte)replacedName.Length;
        replacedName.CopyTo(row[HeadBytes..]);
        row[14] = (byte)inode.Write(row[(HeadBytes + row[13])..]);
        row[15] = (byte)account.Length;
        account.CopyTo(row[(HeadBytes + row[13] + row[14])..]);
        var length = HeadBytes + row[13] + row[14] + row[15];
        descriptor.CopyTo(row[length..]);
        rows.Put(RowKeys.One(key, RowKeys.TombstonePrefix, number), row[..(length + descriptor.Length)]);
        return length + descriptor.Length;
    }
}
