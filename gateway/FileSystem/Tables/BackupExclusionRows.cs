using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Tables;

/// <summary>The directories whose content the backups leave out (ADR 71).</summary>
/// <remarks>
/// <code>
/// '#backup-exclusions'      0x01 | the directories, LE
/// </code>
/// The row is never deleted, because the history may have content that was left out.
/// </remarks>
internal static class BackupExclusionRows
{
    public const int DirectoriesMax = 100;

    /// <summary>With those that were deleted, which a restore may bring back. Null if the volume has never had one.</summary>
    public static List<ulong>? Find(IRowReader rows) => InodeListRow.Find(rows, RowKeys.BackupExclusions);

    /// <summary>Those that exist.</summary>
    public static List<ulong> List(IRowReader rows) =>
        Find(rows)?.FindAll(directory => directory == InodeId.RootInode || NameRows.TryGetPlace(rows, directory, out _, out _)) ?? [];

    /// <summary>True if an inode is one of the directories, or its newest name is below one.</summary>
    public static bool IsWithin(IRowReader rows, ulong number, IReadOnlyCollection<ulong> directories)
    {
        if (directories.Count == 0) return false;
        if (InodeRows.TryGet(rows, number, out var inode) && inode.IsStream) number = inode.StreamOf;
        return directories.Contains(number) || NameRows.TryGetPlace(rows, number, out var directory, out _)
            && Ancestors.Attached(rows, directory).Any(above => directories.Contains(above.Number));
    }

    public static List<string> ListPaths(IRowReader rows) =>
        [.. List(rows).Select(directory => InodePath.Of(rows, directory)).Order(StringComparer.Ordinal)];

    public static void Put(MutationContext rows, IReadOnlyList<ulong> directories) =>
        InodeListRow.Put(rows, RowKeys.BackupExclusions, directories);
}
