using System.Buffers.Binary;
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

    private const byte Version = 1;

    /// <summary>With those that were deleted, which a restore may bring back. Null if the volume has never had one.</summary>
    public static List<ulong>? Find(IRowReader rows)
    {
        if (!rows.TryGet(RowKeys.BackupExclusions, out var row)) return null;
        if (row.Length % sizeof(ulong) != 1 || row[0] != Version)
            throw new InvalidDataException("The exclusions of the backup are malformed.");

        var listed = new List<ulong>();
        for (row = row[1..]; !row.IsEmpty; row = row[sizeof(ulong)..]) listed.Add(BinaryPrimitives.ReadUInt64LittleEndian(row));
        return listed;
    }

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

    public static void Put(MutationContext rows, IReadOnlyList<ulong> directories)
    {
        var row = new byte[1 + directories.Count * sizeof(ulong)];
        row[0] = Version;
        foreach (var (at, one) in directories.Index()) BinaryPrimitives.WriteUInt64LittleEndian(row.AsSpan(1 + at * sizeof(ulong)), one);
        rows.Put(RowKeys.BackupExclusions, row);
    }
}
