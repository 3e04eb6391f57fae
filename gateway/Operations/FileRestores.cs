using System.Text;
using Gateway.Admin;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Replication.Owner;

namespace Gateway.Operations;

/// <summary>Restores files of volumes that are served here. Any thread.</summary>
internal static class FileRestores
{
    public static async Task<VolumeAnswer> AnswerAsync(
        RestoreRequest restore, FileTree tree, VolumeStatus volume, CancellationToken cancellation)
    {
        var order = new RestoreOrder(restore.Path, restore.At, restore.Snapshot, restore.To);
        var (done, problem) = await RunAsync(order, tree, volume, cancellation);
        var restored = problem is null ? new RestoreAnswer(done.Changes.Files, done.Second, done.Undo) : null;
        return new VolumeAnswer(problem) { Restored = restored };
    }

    /// <returns>The problem is a line for the administrator; null for success.</returns>
    public static async Task<(RestoreResult Result, string? Problem)> RunAsync(
        RestoreOrder order, FileTree tree, VolumeStatus volume, CancellationToken cancellation)
    {
        var history = tree.History!;
        if (order.Second is null && history.Snapshots.Find(Encoding.UTF8.GetBytes(order.Snapshot ?? "")) is null)
            return (new RestoreResult(FileStatus.Stale), $"'{order.Snapshot}' is neither a time nor a snapshot");

        var done = await history.Restore.RunAsync(order, cancellation);
        return (done, done.Status == FileStatus.Ok ? null
            : done.Undo == 0 ? Explain(done, order, volume) : InterruptedRestores.DescribeEnd(done));
    }

    private static string ExplainMissing(RestoreResult done, RestoreOrder order)
    {
        var problem = $"{order.Path} did not exist at {DateTimeOffset.FromUnixTimeSeconds(done.Second):u}";
        if (PathNames.Of(done.Missing).Length < PathNames.Of(order.Path).Length)
            problem += $": there was no directory {done.Missing}";

        // A path that exists now is spelled right, so the time is the reason.
        return done.Replaces && order.To is null
            ? problem
            : $"{problem}. Paths are case-sensitive, use /, and start at the root of the volume, without the name of a share or export";
    }

    private static string Explain(RestoreResult done, RestoreOrder order, VolumeStatus volume) => done.Status switch
    {
        FileStatus.Stale when volume.History is null => HistoryProblems.NotKept(volume.Volume),
        FileStatus.Stale => $"nothing is kept from before {volume.History.Since:u}",
        FileStatus.NoEntry => ExplainMissing(done, order),
        FileStatus.PathNotFound => $"the directory of {done.Path} does not exist now; restore it, or name another place with --to",
        FileStatus.Exists when done.Path == "/" => "the root of a volume cannot be a copy: name a path that does not exist",
        FileStatus.Exists => $"{order.To} exists already",
        FileStatus.InvalidArgument => "a path must not contain .. or a NUL character",
        FileStatus.NameTooLong => "a name in the path has more than 255 bytes",
        FileStatus.NotPermitted => "this would make, move or remove the directory of a share or export; only an administrator may do that",
        FileStatus.NoSpace => "the nodes are full",
        FileStatus.Unavailable => "the past is being loaded, or no majority of the nodes answers; try again",
        _ => $"it cannot be restored ({done.Status})",
    };
}
