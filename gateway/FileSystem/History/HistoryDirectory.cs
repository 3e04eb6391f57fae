using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.History;

/// <summary>Finds what a present directory was at an earlier time.</summary>
internal static class HistoryDirectory
{
    /// <summary>
    /// The directory itself if it was there. Otherwise the one that had its name in the same parent. Longer paths are not followed: anybody
    /// could make the path of a closed directory that was deleted, and get to what was below it.
    /// </summary>
    public static ulong? Find(IRowReader present, IRowReader past, ulong directory)
    {
        if (InodeRows.TryGet(past, directory, out _)) return directory;

        return NameRows.TryGetOwn(present, directory, out var parent, out var name)
            && InodeRows.TryGetLink(past, parent, name, out var link) && link.Type == InodeType.Directory
                ? link.Inode
                : null;
    }
}
