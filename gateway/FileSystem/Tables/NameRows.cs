using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>The indexes of names: by folded form, and by inode.</summary>
/// <remarks>
/// <code>
/// 'F' | directory BE | folded name | 0x00 | cookie BE     0x01 | type (1) | inode LE
/// 'B' | inode BE                                          0x01 | directory LE | cookie LE
/// </code>
/// A name that is its own folded form, as most are, has no <c>F</c> row: its <c>N</c> row finds it. The <c>B</c> row
/// refers to the newest name. It dangles when that name is removed and older ones remain. Below a share's limit, its cookie then
/// becomes <see cref="LimitFlag"/> and the directory of that limit. No entry has such a cookie.
/// </remarks>
internal static class NameRows
{
    private const byte Version = 1;
    public const int FoldedBytes = 1 + 1 + 8;
    private const int OwnBytes = 1 + 8 + 8;
    private const ulong LimitFlag = 1ul << 63;

    /// <summary>True for the kinds of rows that lookups and listings use.</summary>
    public static bool IsName(byte kind) => kind is RowKeys.NamePrefix or RowKeys.EntryPrefix or RowKeys.FoldedPrefix;

    /// <summary>Reads a row of any of those kinds, which all begin alike.</summary>
    public static (ulong Inode, InodeType Type) ReadTarget(ReadOnlySpan<byte> row) =>
        (BinaryPrimitives.ReadUInt64LittleEndian(row[2..]), (InodeType)row[1]);

    public static void PutFolded(MutationContext rows, ulong directory, ReadOnlySpan<byte> name, in NameLink link)
    {
        Span<byte> key = stackalloc byte[RowKeys.FoldedBytesMax];
        Span<byte> row = stackalloc byte[FoldedBytes];
        var length = WriteFolded(directory, name, link, key, row);
        if (length > 0) rows.Put(key[..length], row);
    }

    /// <summary>Writes the row for the folded form of a name, and returns the length of the key; 0 if the name needs no such row.</summary>
    public static int WriteFolded(ulong directory, ReadOnlySpan<byte> name, in NameLink link, Span<byte> key, Span<byte> row)
    {
        Span<byte> buffer = stackalloc byte[CaseFolding.FoldedBytesMax];
        var folded = CaseFolding.Fold(name, buffer);
        if (folded.SequenceEqual(name)) return 0;

        row[0] = Version;
        row[1] = (byte)link.Type;
        BinaryPrimitives.WriteUInt64LittleEndian(row[2..], link.Inode);
        return RowKeys.Folded(key, directory, folded, link.Cookie).Length;
    }

    public static void DeleteFolded(MutationContext rows, ulong directory, ReadOnlySpan<byte> name, in NameLink link)
    {
        Span<byte> buffer = stackalloc byte[CaseFolding.FoldedBytesMax];
        var folded = CaseFolding.Fold(name, buffer);
        if (folded.SequenceEqual(name)) return;

        Span<byte> key = stackalloc byte[RowKeys.FoldedBytesMax];
        rows.Delete(RowKeys.Folded(key, directory, folded, link.Cookie));
    }

    /// <param name="isNew">The inode was created with this name.</param>
    public static void PutOwn(MutationContext rows, ulong directory, in NameLink link, bool isNew = false)
    {
        if (!isNew) ExclusionRows.NoteMove(rows, directory, link);
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        Span<byte> row = stackalloc byte[OwnBytes];
        row[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], directory);
        BinaryPrimitives.WriteUInt64LittleEndian(row[9..], link.Cookie);
        rows.Put(RowKeys.One(key, RowKeys.OwnNamePrefix, link.Inode), row);
    }

    /// <summary>Notes the limit above a removed newest name, because its directory may be removed too.</summary>
    public static void PutLimit(MutationContext rows, ulong number, ulong directory, ulong limit) =>
        PutOwn(rows, directory, new NameLink(number, LimitFlag | limit, InodeType.File));

    /// <summary>Lets a dangling row refer to another name, if the inode still has that.</summary>
    public static void Repair(MutationContext rows, ulong directory, in NameLink link)
    {
        if (!TryGetOwn(rows, link.Inode, out _, out _) && TryGetName(rows, link.Inode, directory, link.Cookie, out _))
            PutOwn(rows, directory, link);
    }

    public static void DeleteOwn(MutationContext rows, ulong number)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.Delete(RowKeys.One(key, RowKeys.OwnNamePrefix, number));
    }

    /// <summary>Finds a name, and returns its stored spelling.</summary>
    public static bool TryFind(
        IRowReader rows, ulong directory, ReadOnlyMemory<byte> name, NameMatch match, out NameLink link,
        out ReadOnlyMemory<byte> stored)
    {
        stored = name;
        if (InodeRows.TryGetLink(rows, directory, name.Span, out link)) return true;
        return match != NameMatch.Exact && TryFindFolded(rows, directory, name.Span, out link, out stored);
    }

    /// <summary>The directory and the newest name of an inode; false for a root, and when that name was removed.</summary>
    public static bool TryGetOwn(IRowReader rows, ulong number, out ulong directory, out byte[] name)
    {
        name = [];
        return TryGetPlace(rows, number, out directory, out var cookie) && TryGetName(rows, number, directory, cookie, out name);
    }

    /// <summary>The directory of the newest name, or that of the limit above it if both the name and its directory were removed.</summary>
    public static bool TryGetLimited(IRowReader rows, ulong number, out ulong directory)
    {
        if (!TryGetPlace(rows, number, out directory, out var cookie)) return false;

        if ((cookie & LimitFlag) != 0 && !InodeRows.TryGet(rows, directory, out _)) directory = cookie & ~LimitFlag;
        return true;
    }

    /// <summary>Where the newest name of an inode is, or was.</summary>
    public static bool TryGetPlace(IRowReader rows, ulong number, out ulong directory, out ulong cookie)
    {
        (directory, cookie) = (0, 0);
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        if (!rows.TryGet(RowKeys.One(key, RowKeys.OwnNamePrefix, number), out var row)) return false;
        if (row.Length != OwnBytes || row[0] != Version) throw new InvalidDataException("A row of the name index by inode is malformed.");

        directory = BinaryPrimitives.ReadUInt64LittleEndian(row[1..]);
        cookie = BinaryPrimitives.ReadUInt64LittleEndian(row[9..]);
        return true;
    }

    private static bool TryGetName(IRowReader rows, ulong number, ulong directory, ulong cookie, out byte[] name)
    {
        name = [];
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        if (!rows.TryGet(RowKeys.Two(key, RowKeys.EntryPrefix, directory, cookie), out var entry)) return false;
        if (InodeRows.ReadEntry(entry, out var written).Inode != number) return false;

        name = written.ToArray();
        return true;
    }

    private static bool TryFindFolded(
        IRowReader rows, ulong directory, ReadOnlySpan<byte> name, out NameLink link, out ReadOnlyMemory<byte> stored)
    {
        stored = default;
        Span<byte> buffer = stackalloc byte[CaseFolding.FoldedBytesMax];
        var folded = CaseFolding.Fold(name, buffer);
        link = default;
        var found = folded.Length <= FileSystemLimits.NameBytesMax
            && InodeRows.TryGetLink(rows, directory, folded, out link);
        if (found) stored = folded.ToArray();
        if (!TryGetOldest(rows, directory, folded, out var oldest) || (found && link.Cookie < oldest.Cookie))
            return found;

        link = oldest;
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        if (!rows.TryGet(RowKeys.Two(key, RowKeys.EntryPrefix, directory, link.Cookie), out var entry))
            throw new InvalidDataException("A folded name refers to a missing directory entry.");
        InodeRows.ReadEntry(entry, out var written);
        stored = written.ToArray();
        return true;
    }

    private static bool TryGetOldest(
        IRowReader rows, ulong directory, ReadOnlySpan<byte> folded, out NameLink link)
    {
        link = default;
        Span<byte> key = stackalloc byte[RowKeys.FoldedBytesMax];
        var prefix = RowKeys.Folded(key, directory, folded);
        using var cursor = rows.OpenCursor();
        if (!cursor.Seek(prefix) || !cursor.Key.StartsWith(prefix)) return false;

        var row = cursor.Value;
        if (row.Length != FoldedBytes || row[0] != Version)
            throw new InvalidDataException("A folded name row is malformed.");
        link = new NameLink(
            BinaryPrimitives.ReadUInt64LittleEndian(row[2..]),
            BinaryPrimitives.ReadUInt64BigEndian(cursor.Key[prefix.Length..]),
            (InodeType)row[1]);
        return true;
    }
}
