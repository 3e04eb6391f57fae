using System.Text;
using Gateway.FileSystem.Claims;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Trees;

/// <summary>What claims need of a volume's history. Failures are <see cref="OperationException"/>s.</summary>
internal static class ClaimHistory
{
    public static async Task ChangeSnapshotsAsync(FileTree tree, Func<Task> change, Func<Snapshot?>? deleted, CancellationToken patience) =>
        ClaimErrors.Require(await tree.History!.Restore.ChangeSnapshotsAsync(
            async () =>
            {
                await change();
                return FileStatus.Ok;
            },
            FileStatus.Unavailable,
            deleted,
            patience));

    /// <summary>
    /// Takes a snapshot unless it exists. Enables history, unless an administrator has disabled it.
    /// Call within <see cref="ChangeSnapshotsAsync"/>.
    /// </summary>
    public static async Task TakeAsync(FileTree tree, string name, SnapshotKind kind)
    {
        ClaimErrors.Require(await tree.History!.KeepFromNowAsync());
        var (status, naming) = await tree.History.Snapshots.TakeNowAsync(name, kind);
        ClaimErrors.Require(status);
        if (naming == NamingOutcome.TooMany) throw OperationException.LimitExceeded(Snapshot.CountMax, "snapshots");
        if (naming == NamingOutcome.NoHistory)
            throw OperationException.Conflict("snapshots and clones need history, which was turned off; run 'nasgate history on'");
    }

    /// <summary>The restore that makes the directory of a claim equal to that of another one in a snapshot.</summary>
    public static RestoreJob PlanFill(FileTree tree, string name, string source, Snapshot snapshot)
    {
        var (time, top) = (PointInTime.Of(snapshot), tree.Claims.Table.Top);
        NameLink link;
        using (var past = HistoricalRows.Open(tree.Store, time, out var isIncomplete))
        {
            if (!InodeRows.TryGetLink(past, top, Encoding.UTF8.GetBytes(source), out link))
                ClaimErrors.Require(isIncomplete ? FileStatus.Unavailable : FileStatus.Stale);
        }

        return new RestoreJob(time.Moment, snapshot.Second, link.Inode, top, ClaimRows.PathOf(name), IsCopy: true);
    }
}
