using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.History;

/// <summary>Finds the directory that corresponds to a current one at an earlier time.</summary>
internal static class HistoryDirectory
{
    /// <summary>
    /// The directory itself if it existed then. Otherwise the one that had its name in the same parent. Longer paths are not followed: any
    /// user could recreate the path of a deleted private directory, and reach its former content.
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
