using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>Decides which quota directory an inode belongs to.</summary>
internal static class QuotaDirectories
{
    /// <summary>
    /// How deeply quota directories may be nested. Each adds a row to a change, and a change of a file with all its streams must fit into
    /// one mutation.
    /// </summary>
    public const int DepthMax = 4;

    /// <summary>The quota directories at and above a directory, nearest first. Correct even while the volume is being counted.</summary>
    public static List<ulong> Above(IRowReader rows, ulong directory) =>
        [.. Ancestors.Attached(rows, directory).Where(one => one.Inode.QuotaDirectory == one.Number).Select(one => one.Number)];

    /// <summary>0 if no quota directory is at or above a directory.</summary>
    public static ulong Nearest(IRowReader rows, ulong directory) => Above(rows, directory).FirstOrDefault();

    /// <summary>Charges an inode to the quota of its directory. Its descendants follow in the background.</summary>
    /// <returns>True if the inode has changed. The caller writes it.</returns>
    public static bool Adopt(MutationContext rows, ulong directory, in Inode parent, ulong number, ref Inode inode)
    {
        if (inode.QuotaDirectory == number)
        {
            AccountRows.Nest(rows, number, Nearest(rows, directory));
            return false;
        }

        if (parent.QuotaDirectory is null) return false;

        // A quota may have been set and removed before the count got here. The directory is then correct, but a quota below it may not be.
        var moves = inode.QuotaDirectory != parent.QuotaDirectory;
        if (inode.IsDirectory && inode.Entries > 0 && (moves || CountMutation.IsDue(rows))) CountMutation.Mark(rows, number);
        inode.QuotaDirectory = parent.QuotaDirectory;
        return moves;
    }
}
