using System.Text;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.Trees;

/// <summary>Finds the source and the target of a restore.</summary>
internal static class RestoreLookup
{
    /// <returns>The job is null unless the status is Ok. The inode is the one at the target path now.</returns>
    public static async Task<(RestoreResult Result, RestoreJob? Job, InodeId? Replaced)> FindAsync(
        HistoryTrees trees, RestoreOrder order, TimeProvider clock, CancellationToken cancellation)
    {
        var (source, target) = (Split(order.Path), Split(order.To ?? order.Path));
        var result = new RestoreResult(source.Concat(target).Select(Check).FirstOrDefault(status => status != FileStatus.Ok, FileStatus.Ok))
        {
            Path = Join(target),
        };
        if (result.Status != FileStatus.Ok) return (result, null, null);
        var from = order.Backup is { } backup ? Walk(backup, source) : await WalkAsync(trees, order, source, cancellation);
        if (from is null) return (result with { Status = FileStatus.Stale }, null, null);

        var (present, second) = (trees.Present, from.Second);
        var to = await present.Paths.WalkAsync(present.Root, target, NameMatch.Exact, null, cancellation);
        var status = Judge(from.Status, to.Status, order.To is not null);
        result = result with { Status = status, Second = second, Replaces = to.Status == FileStatus.Ok };
        var walked = from.Status is FileStatus.NoEntry or FileStatus.PathNotFound ? from.Walked + 1 : from.Walked;
        if (status == FileStatus.NoEntry) result = result with { Missing = Join(source.Take(walked)) };
        if (result.Status != FileStatus.Ok) return (result, null, null);

        var directory = target.Length == 0 ? 0 : to.Directory.Inode.Number;
        var job = new RestoreJob(from.Moment, second, from.Inode, directory, result.Path, IsCopy: order.To is not null)
        {
            KeepsPermissions = order.KeepsPermissions || !order.IsByRoot,
            IsByRoot = order.IsByRoot,
            Backup = order.Backup?.Origin,
            Growth = order.Growth,
        };
        if (job.ReplacesClaims(trees.Store, from.OpenRows)) return (result with { Status = FileStatus.CannotDelete }, null, null);
        if (order.OnBehalfOf is { } user)
            job = job with { Rights = new(present, trees.AccessIn(null), user), Growth = new(trees.Store, clock) };
        return (result, job, result.Replaces ? to.Attributes.Inode : null);
    }

    /// <summary>
    /// A directory above the source in a backup that not everybody may enter, and that is not above the target. Null if there is none.
    /// </summary>
    /// <param name="isSameVolume">False if the target has none of the directories of the backup.</param>
    public static string? FindLostGuard(IBackedUpFiles backup, RestoreOrder order, bool isSameVolume)
    {
        const uint open = Permissions.Read | Permissions.Execute;
        var (source, target) = (PathNames.Of(order.Path), PathNames.Of(order.To ?? order.Path));
        using var rows = backup.OpenRows();
        for (var depth = 0; depth < source.Length; depth++)
        {
            if (isSameVolume && depth < target.Length && target.AsSpan().StartsWith(source.AsSpan(0, depth))) continue;

            var path = "/" + string.Join('/', source[..depth]);
            if (InodeRows.TryGet(rows, Walk(backup, Split(path)).Inode, out var above)
                && ((above.Mode & open) != open || (above.Flags & InodeVersion.AclFlags) != 0 || above.Limit != ShareLimit.None))
            {
                return path;
            }
        }

        return null;
    }

    private static async Task<Source?> WalkAsync(
        HistoryTrees trees, RestoreOrder order, ReadOnlyMemory<byte>[] path, CancellationToken cancellation)
    {
        if (FindTime(trees, order) is not var (time, second)) return null;

        var past = trees.At(time);
        var from = await EarlierPath.WalkAsync(
            past, path, (tree, names) => tree.Paths.WalkAsync(tree.Root, names, NameMatch.Exact, null, cancellation));
        return new Source(from.Status, from.Walked, from.Attributes.Inode.Number, second, past.Store.OpenSnapshot, time.Moment);
    }

    private static Source Walk(IBackedUpFiles backup, ReadOnlyMemory<byte>[] path)
    {
        using var rows = backup.OpenRows();
        var (number, walked) = (InodeId.RootInode, 0);
        for (; walked < path.Length && InodeRows.TryGetLink(rows, number, path[walked].Span, out var link); walked++) number = link.Inode;
        return new Source(walked == path.Length ? FileStatus.Ok : FileStatus.NoEntry, walked, number, backup.Second, backup.OpenRows);
    }

    private static ReadOnlyMemory<byte>[] Split(string path) => [.. PathNames.Split(path)];

    private static string Join(IEnumerable<ReadOnlyMemory<byte>> names) =>
        "/" + string.Join('/', names.Select(name => Encoding.UTF8.GetString(name.Span)));

    private static FileStatus Check(ReadOnlyMemory<byte> name) =>
        FileName.IsDotDot(name.Span) ? FileStatus.InvalidArgument : FileName.Check(name.Span);

    /// <summary>A snapshot is found by its moment. Its second may have several.</summary>
    private static (PointInTime Time, long Second)? FindTime(HistoryTrees trees, RestoreOrder order)
    {
        if (order.Second is { } second) return trees.Find(second) is { } time ? (time, second) : null;

        var named = trees.Present.History!.Snapshots.Find(Encoding.UTF8.GetBytes(order.Snapshot ?? ""));
        return named is null ? null : (PointInTime.Of(named), named.Second);
    }

    private static FileStatus Judge(FileStatus source, FileStatus target, bool isCopy) => (source, target) switch
    {
        (FileStatus.PathNotFound or FileStatus.NotDirectory or FileStatus.StoppedOnSymbolicLink, _) => FileStatus.NoEntry,
        (not FileStatus.Ok, _) => source,
        (_, FileStatus.Ok) => isCopy ? FileStatus.Exists : FileStatus.Ok,
        (_, FileStatus.NoEntry) => FileStatus.Ok,
        (_, FileStatus.Unavailable) => target,
        _ => FileStatus.PathNotFound,
    };

    /// <param name="Walked">How many names of the path were found.</param>
    private sealed record Source(FileStatus Status, int Walked, ulong Inode, long Second, Func<IRowView> OpenRows, Moment Moment = default);
}
