using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Quotas;

/// <summary>Checks the accounts against the inodes.</summary>
internal static class Recount
{
    private const int ProblemsMax = 100;

    /// <summary>Counts all inodes again, and returns a sentence for each difference.</summary>
    public static List<string> Run(IRowReader rows, CancellationToken cancellation)
    {
        var problems = new List<string>();
        var rests = AccountRows.List(rows)
            .ToDictionary(one => one.Id, one => (Bytes: one.Account.Bytes.Used, Files: one.Account.Files.Used));
        if (!InodeRows.TryGet(rows, InodeId.RootInode, out var root) || root.QuotaDirectory is null) return problems;

        var isComplete = !CountMutation.IsDue(rows);
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.InodePrefix]); more && cursor.Key[0] == RowKeys.InodePrefix; more = cursor.MoveNext())
        {
            cancellation.ThrowIfCancellationRequested();
            var (number, inode) = (RowKeys.FirstNumber(cursor.Key), Inode.Read(cursor.Value));
            if (isComplete && problems.Count < ProblemsMax && IsMissed(rows, number, inode) && HasPath(rows, number))
                problems.Add($"{InodePath.Of(rows, number)} is not charged to the quota of its directory");
            if (Payers.Of(inode) is not { } payers) continue;

            foreach (var (id, _) in payers.In(rows))
            {
                var rest = rests.GetValueOrDefault(id);
                rests[id] = (rest.Bytes - Payers.BytesOf(inode), rest.Files - 1);
            }
        }

        problems.AddRange(rests.Where(rest => rest.Value != default).Take(ProblemsMax).Select(
            rest => $"the usage of {NameOf(rows, rest.Key)} is off by {rest.Value.Bytes} bytes and {rest.Value.Files} files"));
        return problems;
    }

    private static string NameOf(IRowReader rows, AccountId id) => id.Kind switch
    {
        QuotaKind.User => $"user {id.Number}",
        QuotaKind.Group => $"group {id.Number}",
        _ => InodePath.Of(rows, id.Number),
    };

    // A tree that a restore is building or has replaced is in no directory.
    private static bool HasPath(IRowReader rows, ulong number) => InodePath.IsWhole(InodePath.Of(rows, number));

    // A file that was linked into two directories before they had quotas is charged to one of them. So any quota directory is valid for a
    // file.
    private static bool IsMissed(IRowReader rows, ulong number, in Inode inode)
    {
        if (!NameRows.TryGetOwn(rows, number, out var directory, out _) || !InodeRows.TryGet(rows, directory, out var parent)) return false;
        if (parent.QuotaDirectory is null) return false;
        if (!inode.IsDirectory) return inode.QuotaDirectory is null;

        var place = inode.QuotaDirectory == number ? AccountRows.Get(rows, AccountId.OfDirectory(number)).Outer : inode.QuotaDirectory;
        return place != parent.QuotaDirectory;
    }
}
