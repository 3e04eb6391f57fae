using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Changes;

/// <summary>
/// Inodes whose last name was removed while they were open. Only persistent opens outlive the process, so the next owner
/// of the volume removes each of these inodes that is no longer open.
/// </summary>
/// <remarks>
/// <code>
/// 'U' | inode BE     0x01
/// </code>
/// </remarks>
internal static class UnnamedInodes
{
    /// <summary>Marks the inode as unnamed, and writes it.</summary>
    public static void Keep(MutationContext rows, ulong number, ref Inode inode)
    {
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        rows.Put(RowKeys.One(key, RowKeys.UnnamedPrefix, number), [1]);
        if (inode.IsFile) ExclusionRows.Detach(rows, number);
        NameRows.DeleteOwn(rows, number);
        inode.Links = 0;
        inode.Flags |= InodeFlags.IsUnnamed;
        InodeRows.Put(rows, number, inode);
    }

    /// <summary>The numbers of unnamed inodes above <paramref name="after"/>, in order.</summary>
    public static List<ulong> List(IRowReader rows, ulong after, int max)
    {
        var found = new List<ulong>();
        Span<byte> key = stackalloc byte[RowKeys.OneNumberBytes];
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(RowKeys.One(key, RowKeys.UnnamedPrefix, after + 1));
        for (; more && found.Count < max; more = cursor.MoveNext())
        {
            if (!RowKeys.HasPrefix(cursor.Key, RowKeys.UnnamedPrefix)) break;
            found.Add(RowKeys.FirstNumber(cursor.Key));
        }

        return found;
    }
}
