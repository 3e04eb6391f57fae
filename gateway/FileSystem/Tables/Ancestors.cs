using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Tables;

/// <summary>A directory and those above it, the nearest first. The walk ends at the root, or where a directory is missing.</summary>
internal static class Ancestors
{
    /// <summary>
    /// From a deleted directory, the walk continues at its last parent. The last parents of deleted directories may form a cycle. The walk
    /// ends then too, but may have repeated some of them.
    /// </summary>
    public static IEnumerable<(ulong Number, Inode Inode)> Of(IRowReader rows, ulong directory)
    {
        // Brent's cycle detection needs no set of the visited directories.
        var (mark, steps) = (0ul, 0L);
        while (directory != mark && InodeRows.TryGet(rows, directory, out var inode) && inode.IsDirectory)
        {
            yield return (directory, inode);
            if (directory == InodeId.RootInode) break;
            if (long.IsPow2(++steps)) mark = directory;
            directory = inode.Parent;
        }
    }

    /// <summary>Only the directories that contain it now: the walk ends with the first deleted one.</summary>
    public static IEnumerable<(ulong Number, Inode Inode)> Attached(IRowReader rows, ulong directory)
    {
        foreach (var one in Of(rows, directory))
        {
            yield return one;
            if ((one.Inode.Flags & InodeFlags.IsUnnamed) != 0) break;
        }
    }
}
