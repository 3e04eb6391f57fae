using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Restores;
using Gateway.Hosting;
using Gateway.Hosting.Monitoring;
using Gateway.Replication.Owner;

namespace Gateway.Administration.Operations.History;

/// <summary>Restores earlier versions in volumes that this gateway serves.</summary>
internal sealed class RestoreOperations(GatewayParts gateway)
{
    /// <summary>An older gateway leaves the job of an interrupted restore, and a newer one would finish it at any later time.</summary>
    private static readonly FormatNeed Need = new("a restore", 3);

    /// <param name="changed">Called if any file was changed, even if the restore then failed.</param>
    public async Task<RestoreResult> RunAsync(
        string volume, RestoreOrder order, Action<RestoreResult>? changed, CancellationToken cancellation)
    {
        var (tree, status) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var history = tree.History!;
        if (order.Second is null && history.Snapshots.Find(Encoding.UTF8.GetBytes(order.Snapshot ?? "")) is null)
            throw new OperationException(ErrorCode.NotFound, $"'{order.Snapshot}' is neither a time nor a snapshot");

        if (!order.IsDryRun) await gateway.Formats.RequireAsync(Need, cancellation);
        var done = await history.Restore.RunAsync(order, cancellation);
        if (done.Undo != 0) changed?.Invoke(done);
        if (done.Status == FileStatus.Ok) return done;

        if (done is { Status: FileStatus.NoEntry, Undo: 0 } && order.Second is not null
            && history.ListExcluded().Select(top => tree.Paths.TextOf(top)).FirstOrDefault(top => IsBelow(order.Path, top)) is { } excluded)
        {
            throw new OperationException(
                ErrorCode.NotFound, $"{order.Path} is not in the history, from which {excluded} is excluded", "a snapshot may have it");
        }

        // Not "not found", which would suggest that nothing was changed.
        var partial = done.Status is FileStatus.Stale or FileStatus.NoEntry ? ErrorCode.Conflict : FileErrors.CodeOf(done.Status);
        throw done.Undo == 0 ? Explain(done, order, status) : new OperationException(partial, InterruptedRestores.DescribeEnd(done));
    }

    private static bool IsBelow(string path, string top) => PathNames.Of(path) is [.. var above, _] && above.StartsWith(PathNames.Of(top));

    private static OperationException Explain(RestoreResult done, RestoreOrder order, VolumeStatus volume) => done.Status switch
    {
        FileStatus.Stale when volume.History is null => HistoryErrors.Disabled(volume.Volume),
        FileStatus.Stale => new(
            ErrorCode.NotFound, $"the history begins at {volume.History.Since:u}",
            "specify a later time, or a snapshot; nasgate snapshot list shows them"),
        FileStatus.Exists when done.Path == "/" =>
            OperationException.Invalid("cannot restore a copy to the root of the volume: specify a path that does not exist"),
        FileStatus.AccessDenied => new(
            ErrorCode.PermissionDenied, $"your permissions do not allow restoring {done.Changes.Refused}",
            "in a folder, you may be able to restore single files; otherwise ask an administrator"),
        FileStatus.SharingViolation =>
            OperationException.Conflict($"{done.Changes.Refused} is in use", "try again when it has been closed"),
        FileStatus.QuotaExceeded => new(ErrorCode.NoSpace, "the restored files would exceed a quota", "delete other files first"),
        _ => new(FileErrors.CodeOf(done.Status), Describe(done, order)),
    };

    public static string Describe(RestoreResult done, RestoreOrder order) => done.Status switch
    {
        FileStatus.NoEntry => ExplainMissing(done, order),
        FileStatus.PathNotFound =>
            $"the parent directory of {done.Path} does not exist; restore it, or specify another path with --to. "
            + "If it was renamed or moved, specify the path that it has now",
        FileStatus.Exists => $"{order.To} already exists",
        FileStatus.InvalidArgument => "a path must not contain .. or a NUL character",
        FileStatus.NameTooLong => "a name in the path has more than 255 bytes",
        FileStatus.NotPermitted => "this would create, move or remove the directory of a share or export, which needs an administrator",
        FileStatus.CannotDelete => "this would replace the directories of claims; restore a single claim or folder, or use --to",
        FileStatus.NoSpace => "the nodes are full",
        FileStatus.Unavailable => "the history is being loaded, or a majority of the nodes is unreachable; try again",
        _ => $"failed to restore {order.Path} ({done.Status})",
    };

    private static string ExplainMissing(RestoreResult done, RestoreOrder order)
    {
        if (order.Path.Contains('\uFFFD', StringComparison.Ordinal))
            return "a name that is not UTF-8 cannot be given here; restore its directory, or copy it out of .snapshots on a mount";

        var problem = $"{order.Path} did not exist at {DateTimeOffset.FromUnixTimeSeconds(done.Second):u}";
        if (PathNames.Of(done.Missing).Length < PathNames.Of(order.Path).Length)
            problem += $": there was no directory {done.Missing}";

        // A path that exists now is spelled correctly, so the time must be wrong.
        return done.Replaces && order.To is null
            ? problem
            : $"{problem}. Paths are case-sensitive, use /, and start at the root of the volume, without the name of a share or export";
    }
}
