using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>The deleted names of a directory, as rows of the virtual directory that lists them.</summary>
internal sealed class DeletedRows
{
    /// <summary>If there are more names, the most recently deleted ones are listed.</summary>
    public const int CountMax = 50_000;

    private const int MarkEnd = 1_000_000_000;

    public static DeletedRows None { get; } = new();

    /// <summary>The rows for lookup and listing.</summary>
    public RowList Rows { get; private init; } = new([]);

    /// <summary>The inodes of the names. The number of an inode in the rows is the first number plus its index.</summary>
    public IReadOnlyList<DeletedInode> Inodes { get; private init; } = [];

    /// <summary>Some names are omitted because their files were moved elsewhere.</summary>
    public bool HasMoved { get; private init; }

    /// <summary>The moment in which the last one was deleted.</summary>
    public uint LastGone => Inodes.Count == 0 ? 0 : Inodes.Max(inode => inode.Gone);

    /// <summary>A hash of the entries, below a billion.</summary>
    public int Mark { get; private init; }

    /// <param name="past">The rows at the floor.</param>
    /// <param name="directory">The directory whose deleted names are read.</param>
    /// <param name="gone">The moment in which the directory itself was deleted; 0 if it still exists.</param>
    /// <param name="first">The number of the first inode.</param>
    public static DeletedRows Read(IHistoryView past, ulong directory, uint gone, ulong first)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        var found = past.FindGone(RowKeys.One(key, RowKeys.NamePrefix, directory), CountMax)
            .Where(row => gone != 0 || !UploadRow.IsName(row.Key.AsSpan(RowKeys.OneNumberBytes)))
            .Select(row => (Row: row, Link: InodeRows.ReadLink(row.Value)))
            .ToList();
        var count = found.Count;
        if (gone == 0) found.RemoveAll(one => IsNamed(past, one.Link.Inode, uint.MaxValue));
        else KeepLast(found);

        var rows = new List<(byte[] Key, byte[] Value)>();
        var inodes = new List<DeletedInode>();
        var mark = 0UL;
        foreach (var (row, link) in found)
        {
            Add(rows, row.Key.AsSpan(RowKeys.OneNumberBytes), link with { Inode = first + (ulong)inodes.Count });
            var isEmptied = link.Type == InodeType.Directory && !IsNamed(past, link.Inode, row.Gone);
            inodes.Add(new DeletedInode(link.Inode, row.Gone, isEmptied));
            mark = (mark + FileIds.Of(link.Cookie, row.Gone) % MarkEnd) % MarkEnd;
        }

        rows.Sort((left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        return new DeletedRows { Rows = new RowList(rows), Inodes = inodes, HasMoved = gone == 0 && found.Count < count, Mark = (int)mark };
    }

    /// <summary>
    /// Emptying a directory before its deletion takes a while. So a deleted directory shows everything that was deleted since its last new
    /// file.
    /// </summary>
    private static void KeepLast(List<(GoneRow Row, NameLink Link)> found)
    {
        // A renamed file is listed under its last name only. The new name does not count as a new file: an NFS client renames an open file
        // instead of deleting it.
        var made = found.Select(one => (one.Link.Inode, one.Row.Made)).ToHashSet();
        var renamed = found.Select(one => (one.Link.Inode, Made: one.Row.Gone)).Where(made.Contains).ToHashSet();
        made.ExceptWith(renamed);
        var last = made.Select(one => one.Made).DefaultIfEmpty().Max();
        found.RemoveAll(one => one.Row.Gone < last || renamed.Contains((one.Link.Inode, one.Row.Gone)));
    }

    /// <summary>True if an inode had a name at the end of a moment.</summary>
    private static bool IsNamed(IHistoryView past, ulong number, uint moment)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        return past.TryGet(RowKeys.One(key, RowKeys.InodePrefix, number), moment, out var row)
            && (Inode.Read(row).Flags & InodeFlags.IsUnnamed) == 0;
    }

    private static void Add(List<(byte[] Key, byte[] Value)> rows, ReadOnlySpan<byte> name, in NameLink link)
    {
        Span<byte> key = stackalloc byte[RowKeys.FoldedBytesMax];
        Span<byte> row = stackalloc byte[InodeRows.EntryBytesMax];
        rows.Add((RowKeys.Name(key, InodeId.RootInode, name).ToArray(), row[..InodeRows.WriteLink(link, row)].ToArray()));
        rows.Add((
            RowKeys.Two(key, RowKeys.EntryPrefix, InodeId.RootInode, link.Cookie).ToArray(),
            row[..InodeRows.WriteEntry(link, name, row)].ToArray()));
        var length = NameRows.WriteFolded(InodeId.RootInode, name, link, key, row);
        if (length > 0) rows.Add((key[..length].ToArray(), row[..NameRows.FoldedBytes].ToArray()));
    }
}

/// <summary>The inode of a deleted name.</summary>
/// <param name="Inode">Its number at the time.</param>
/// <param name="Gone">The moment in which the name was deleted.</param>
/// <param name="IsEmptied">A directory that was deleted with the name, and was therefore empty.</param>
internal readonly record struct DeletedInode(ulong Inode, uint Gone, bool IsEmptied);
