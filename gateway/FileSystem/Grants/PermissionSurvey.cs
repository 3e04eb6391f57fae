using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Grants;

/// <summary>Searches the tree of a job for what an administrator should know first. It changes nothing. For one thread.</summary>
/// <param name="goesOn">False ends a search, so that a large tree does not hold up the answer.</param>
internal sealed class PermissionSurvey(TreeServices tree, PermissionJob job, Func<bool> goesOn, CancellationToken cancellation)
{
    public const int PathsMax = 20;

    /// <summary>Most files of a tree have one of a few lists, which are judged once.</summary>
    private const int ListsMax = 4096;

    /// <summary>The own ACLs below the top, which the job removes. What is in them does not count.</summary>
    /// <param name="counts">Decides for each inode that has one. Null counts all.</param>
    public Findings<ListOrigin> FindOwnLists(Func<ulong, bool>? counts)
    {
        var judge = new OwnLists(job, tree.Sids);
        return Search<ListOrigin>((permissions, _) => judge.Has(permissions) ? permissions.Origin : null, counts);
    }

    /// <summary>What gives somebody more than the top does, and the first of them. What is in it does not count.</summary>
    /// <param name="callers">Those who are asked about. Whom the top keeps out gets nothing below it.</param>
    public Findings<Caller> FindWider(IEnumerable<Caller> callers)
    {
        if (tree.Security.Find(job.Top.Number)?.ToCheck(tree.Sids, isDirectory: true) is not { } top) return new([], 0, IsComplete: true);

        var limited = callers.Select(caller => (Caller: caller, Bits: top(caller)))
            .Where(one => (one.Bits & Permissions.Execute) != 0 && one.Bits != 7).ToList();
        return limited.Count == 0 ? new([], 0, IsComplete: true) : Search<Caller>((permissions, isDirectory) =>
        {
            var check = permissions.ToCheck(tree.Sids, isDirectory);

            // An owner can change the list.
            var at = limited.FindIndex(one => one.Caller.Uid == permissions.Uid || (check(one.Caller) & ~one.Bits) != 0);
            return at < 0 ? null : limited[at].Caller;
        });
    }

    private Findings<T> Search<T>(Func<InodePermissions, bool, T?> judge, Func<ulong, bool>? counts = null)
        where T : struct
    {
        var (first, count, judged) = (new List<(string, T)>(), 0L, new Dictionary<(InodePermissions, bool), T?>());
        var last = 0ul;
        foreach (var number in new PermissionRun(tree, job).ListTree(cancellation, directory => directory == last).Skip(1))
        {
            if (!goesOn()) return new(first, count, IsComplete: false);
            if (Read(number) is not { } key) continue;

            if (judged.Count == ListsMax) judged.Clear();
            if (!judged.TryGetValue(key, out var verdict)) judged[key] = verdict = judge(key.Permissions, key.IsDirectory);
            if (verdict is not { } found || counts?.Invoke(number) == false) continue;

            last = number;
            if (count++ < PathsMax) first.Add((tree.Paths.TextOf(number), found));
        }

        return new(first, count, IsComplete: true);
    }

    private (InodePermissions Permissions, bool IsDirectory)? Read(ulong number)
    {
        using var rows = tree.Store.OpenSnapshot();
        return InodeRows.TryGet(rows, number, out var inode) && inode.Type != InodeType.SymbolicLink
            ? (InodePermissions.Read(rows, number, inode), inode.IsDirectory)
            : null;
    }
}

/// <param name="IsComplete">False if the search ended early, so there may be more.</param>
internal sealed record Findings<T>(IReadOnlyList<(string Path, T Detail)> First, long Count, bool IsComplete);
