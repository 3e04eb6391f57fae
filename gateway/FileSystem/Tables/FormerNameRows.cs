using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>Which inode had a name last, before the name was removed or renamed. Only in a volume with history.</summary>
/// <remarks>
/// <code>
/// 'n' | directory BE | name     0x01 | moment LE (4) | inode LE
/// </code>
/// The row stays when the name is used again, so a create costs nothing more.
/// </remarks>
internal static class FormerNameRows
{
    private const byte Version = 1;
    private const int RowBytes = 1 + 4 + 8;

    /// <summary>Call after the name was removed.</summary>
    public static void Put(MutationContext rows, ulong directory, ReadOnlySpan<byte> name, ulong number)
    {
        if (!rows.TryGet(HistoryRow.Key, out _)) return;

        Span<byte> key = stackalloc byte[RowKeys.NameBytesMax];
        Span<byte> row = stackalloc byte[RowBytes];
        row[0] = Version;
        BinaryPrimitives.WriteUInt32LittleEndian(row[1..], Moment.FindPresent(rows).Number);
        BinaryPrimitives.WriteUInt64LittleEndian(row[5..], number);
        rows.Put(RowKeys.FormerName(key, directory, name), row);
    }

    /// <summary>Null if no inode has lost this name within the retained history.</summary>
    public static (uint Gone, ulong Inode)? Find(IRowReader rows, ulong directory, ReadOnlySpan<byte> name)
    {
        Span<byte> key = stackalloc byte[RowKeys.NameBytesMax];
        return rows.TryGet(RowKeys.FormerName(key, directory, name), out var row) ? Read(row) : null;
    }

    public static (uint Gone, ulong Inode) Read(ReadOnlySpan<byte> row) => row.Length == RowBytes && row[0] == Version
        ? (BinaryPrimitives.ReadUInt32LittleEndian(row[1..]), BinaryPrimitives.ReadUInt64LittleEndian(row[5..]))
        : throw new InvalidDataException("A former-name row is malformed.");
}
