using System.Buffers.Binary;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>Reads and writes the rows of inodes and names.</summary>
internal static class InodeRows
{
    private const byte Version = 1;
    private const int LinkBytes = 18;
    private const int EntryHeadBytes = 10;

    /// <summary>The longest directory entry row.</summary>
    public const int EntryBytesMax = EntryHeadBytes + FileSystemLimits.NameBytesMax;

    public static bool TryGet(IRowReader rows, ulong number, out Inode inode)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        if (!rows.TryGet(RowKeys.One(key, RowKeys.InodePrefix, number), out var row))
        {
            inode = default;
            return false;
        }

        inode = Inode.Read(row);
        return true;
    }

    public static bool TryGet(IRowReader rows, InodeId id, out Inode inode) =>
        TryGet(rows, id.Number, out inode) && inode.Generation == id.Generation;

    public static void Put(MutationContext rows, ulong number, in Inode inode)
    {
        AccountRows.Follow(rows, number, inode);
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        Span<byte> row = stackalloc byte[Inode.BytesMax];
        rows.Put(RowKeys.One(key, RowKeys.InodePrefix, number), row[..inode.Write(row)]);
    }

    public static bool TryGetLink(IRowReader rows, ulong directory, ReadOnlySpan<byte> name, out NameLink link)
    {
        Span<byte> key = stackalloc byte[RowKeys.NameBytesMax];
        if (!rows.TryGet(RowKeys.Name(key, directory, name), out var row))
        {
            link = default;
            return false;
        }

        link = ReadLink(row);
        return true;
    }

    /// <summary>Reads a name row.</summary>
    public static NameLink ReadLink(ReadOnlySpan<byte> row) => row.Length == LinkBytes && row[0] == Version
        ? new NameLink(
            BinaryPrimitives.ReadUInt64LittleEndian(row[2..]), BinaryPrimitives.ReadUInt64LittleEndian(row[10..]), (InodeType)row[1])
        : throw new InvalidDataException("A name row is malformed.");

    /// <summary>Adds a name. The directory's counts change in <paramref name="parent"/>; the caller writes it.</summary>
    /// <param name="cookie">From <see cref="NameLink.CookieFor"/> if the same mutation has removed the name; null for the next one.</param>
    /// <param name="isNew">The inode was created with this name.</param>
    public static void Link(
        MutationContext rows, ulong directory, ref Inode parent, ReadOnlySpan<byte> name, ulong number, InodeType type,
        ulong? cookie = null, bool isNew = false)
    {
        var link = new NameLink(number, cookie ?? parent.NextCookie++, type);
        parent.Entries++;
        PutLink(rows, directory, name, link);
        NameRows.PutFolded(rows, directory, name, link);
        NameRows.PutOwn(rows, directory, link, isNew);
    }

    /// <summary>Changes the inode type that is recorded with a name.</summary>
    public static void ChangeType(
        MutationContext rows, ulong directory, ReadOnlySpan<byte> name, in NameLink link, InodeType type)
    {
        PutLink(rows, directory, name, link with { Type = type });
        NameRows.PutFolded(rows, directory, name, link with { Type = type });
    }

    /// <summary>Removes a name. The directory's counts change in <paramref name="parent"/>; the caller writes it.</summary>
    public static void Unlink(
        MutationContext rows, ulong directory, ref Inode parent, ReadOnlySpan<byte> name, in NameLink link)
    {
        parent.Entries--;
        Span<byte> key = stackalloc byte[RowKeys.NameBytesMax];
        rows.Delete(RowKeys.Name(key, directory, name));
        rows.Delete(RowKeys.Two(key, RowKeys.EntryPrefix, directory, link.Cookie));
        NameRows.DeleteFolded(rows, directory, name, link);
        FormerNameRows.Put(rows, directory, name, link.Inode);
    }

    public static (ulong Inode, InodeType Type) ReadEntry(ReadOnlySpan<byte> row, out ReadOnlySpan<byte> name)
    {
        if (row.Length <= EntryHeadBytes || row[0] != Version)
            throw new InvalidDataException("An entry row is malformed.");
        name = row[EntryHeadBytes..];
        return (BinaryPrimitives.ReadUInt64LittleEndian(row[2..]), (InodeType)row[1]);
    }

    /// <summary>The first entries of a directory, in order of creation.</summary>
    public static List<(byte[] Name, NameLink Link)> ListEntries(IRowReader rows, ulong directory, int max, ulong firstCookie = 0)
    {
        var found = new List<(byte[] Name, NameLink Link)>();
        Span<byte> key = stackalloc byte[RowKeys.TwoNumbersBytes];
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(RowKeys.Two(key, RowKeys.EntryPrefix, directory, firstCookie));
        for (; more && found.Count < max; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.EntryPrefix, directory)) break;
            var (number, type) = ReadEntry(cursor.Value, out var name);
            found.Add((name.ToArray(), new NameLink(number, RowKeys.SecondNumber(cursor.Key), type)));
        }

        return found;
    }

    /// <summary>Writes a name row, which lookups use, and returns its length.</summary>
    public static int WriteLink(in NameLink link, Span<byte> row)
    {
        row[0] = Version;
        row[1] = (byte)link.Type;
        BinaryPrimitives.WriteUInt64LittleEndian(row[2..], link.Inode);
        BinaryPrimitives.WriteUInt64LittleEndian(row[10..], link.Cookie);
        return LinkBytes;
    }

    /// <summary>Writes a directory entry row, which listings use, and returns its length.</summary>
    public static int WriteEntry(in NameLink link, ReadOnlySpan<byte> name, Span<byte> row)
    {
        row[0] = Version;
        row[1] = (byte)link.Type;
        BinaryPrimitives.WriteUInt64LittleEndian(row[2..], link.Inode);
        name.CopyTo(row[EntryHeadBytes..]);
        return EntryHeadBytes + name.Length;
    }

    private static void PutLink(MutationContext rows, ulong directory, ReadOnlySpan<byte> name, in NameLink link)
    {
        Span<byte> key = stackalloc byte[RowKeys.NameBytesMax];
        Span<byte> row = stackalloc byte[EntryBytesMax];
        rows.Put(RowKeys.Name(key, directory, name), row[..WriteLink(link, row)]);
        rows.Put(RowKeys.Two(key, RowKeys.EntryPrefix, directory, link.Cookie), row[..WriteEntry(link, name, row)]);
    }

    public static Counters GetCounters(IRowReader rows) =>
        rows.TryGet(RowKeys.Counters, out var row) ? Counters.Read(row) : default;

    public static void PutCounters(MutationContext rows, in Counters counters)
    {
        Span<byte> row = stackalloc byte[Counters.Bytes];
        counters.Write(row);
        rows.Put(RowKeys.Counters, row);
    }
}

/// <summary>The value of a name row.</summary>
internal readonly record struct NameLink(ulong Inode, ulong Cookie, InodeType Type)
{
    /// <summary>
    /// The cookie of a name that replaces this one; null for a new one. A file that is saved by rename keeps its place, so that a running
    /// listing has it exactly once. A directory does not: a walk that has passed the place would miss its whole tree. Nor does
    /// a file while permissions of a tree are changed: it could keep the old ones behind the walk.
    /// </summary>
    public ulong? CookieFor(IRowReader rows, ReadOnlySpan<byte> own, ReadOnlySpan<byte> name) =>
        Type != InodeType.Directory && own.SequenceEqual(name)
        && !rows.TryGet(RowKeys.PermissionJob, out _) && MovedRows.FindNext(rows, 0) is null ? Cookie : null;
}

/// <summary>Counters of the volume.</summary>
internal readonly record struct Counters(ulong NextInode, long Inodes)
{
    public const int Bytes = 17;

    private const byte Version = 1;

    public static Counters Read(ReadOnlySpan<byte> row) =>
        row.Length == Bytes && row[0] == Version
            ? new Counters(
                BinaryPrimitives.ReadUInt64LittleEndian(row[1..]), BinaryPrimitives.ReadInt64LittleEndian(row[9..]))
            : throw new InvalidDataException("The counter row is malformed.");

    public void Write(Span<byte> row)
    {
        row[0] = Version;
        BinaryPrimitives.WriteUInt64LittleEndian(row[1..], NextInode);
        BinaryPrimitives.WriteInt64LittleEndian(row[9..], Inodes);
    }
}
