using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>The moved directories whose content has not yet got the list of its new place (ADR 56).</summary>
/// <remarks>
/// <code>
/// 'm' | inode BE     0x01 | stamp LE
/// </code>
/// </remarks>
internal static class MovedRows
{
    private const byte Version = 1;
    private const int Bytes = 1 + 8;

    /// <summary>Each call gives the row another stamp.</summary>
    public static void Put(MutationContext rows, ulong directory)
    {
        Span<byte> row = stackalloc byte[Bytes];
        row[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(row[1..], Math.Max(rows.ClockNanoseconds, (FindStamp(rows, directory) ?? 0) + 1));
        rows.Put(RowKeys.One(RowKeys.MovedPrefix, directory), row);
    }

    /// <summary>Keeps the row of a directory that was moved again since it had the stamp.</summary>
    public static void Delete(MutationContext rows, ulong directory, long stamp)
    {
        if (FindStamp(rows, directory) == stamp) rows.Delete(RowKeys.One(RowKeys.MovedPrefix, directory));
    }

    /// <summary>The first directory with a higher number; null if there is none.</summary>
    public static (ulong Directory, long Stamp)? FindNext(IRowReader rows, ulong after)
    {
        using var cursor = rows.OpenCursor();
        return cursor.Seek(RowKeys.One(RowKeys.MovedPrefix, after + 1)) && RowKeys.HasPrefix(cursor.Key, RowKeys.MovedPrefix)
            ? (RowKeys.FirstNumber(cursor.Key), StampOf(cursor.Value))
            : null;
    }

    private static long? FindStamp(MutationContext rows, ulong directory) =>
        rows.TryGet(RowKeys.One(RowKeys.MovedPrefix, directory), out var row) ? StampOf(row) : null;

    private static long StampOf(ReadOnlySpan<byte> row) => row.Length == Bytes && row[0] == Version
        ? BinaryPrimitives.ReadInt64LittleEndian(row[1..])
        : throw new InvalidDataException("The row of a moved directory is malformed.");
}
