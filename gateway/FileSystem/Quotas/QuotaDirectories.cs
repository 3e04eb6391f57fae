using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Quotas;

/// <summary>Decides which quota directory an inode belongs to.</summary>
internal static class QuotaDirectories
{
    /// <summary>
    /// How many quota directories may lie within each other. Each adds a row to a change, and a change of a file with all its streams must
    /// fit into one mutation.
    /// </summary>
    public const int DepthMax = 4;

    /// <summary>The quota directories at and above a directory, nearest first. This is right even while the volume is counted.</summary>
    public static List<ulong> Above(IRowReader rows, ulong directory) =>
        [.. Ancestors.Attached(rows, directory).Where(one => one.Inode.QuotaDirectory == one.Number).Select(one => one.Number)];

    /// <summary>0 if no quota directory is at or above a directory.</summary>
    public static ulong Nearest(IRowReader rows, ulong directory) => Above(rows, directory).FirstOrDefault();

    /// <summary>Lets an inode count where its directory does. What is below it follows in the background.</summary>
    /// <returns>True if the inode has changed. The caller puts it.</returns>
    public static bool Adopt(MutationContext rows, ulong directory, in Inode parent, ulong number, ref Inode inode)
    {
        if (inode.QuotaDirectory == number)
        {
            AccountRows.Nest(rows, number, Nearest(rows, directory));
            return false;
        }

        if (parent.QuotaDirectory is null) return false;

        // A quota may have come and gone before the count got here. Then a directory is right, but a quota below it may not be.
        var moves = inode.QuotaDirectory != parent.QuotaDirectory;
        if (inode.IsDirectory && inode.Entries > 0 && (moves || CountMutation.IsDue(rows))) CountMutation.Mark(rows, number);
        inode.QuotaDirectory = parent.QuotaDirectory;
        return moves;
    }
}
