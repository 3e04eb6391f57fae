using System.Text;
using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.History;

/// <summary>Enables and disables the history of volumes that this gateway serves, and finds deleted files in it.</summary>
internal sealed class HistoryOperations(GatewayParts gateway)
{
    private const int DeletedMax = 1000;

    private static readonly FormatNeed Need = new("history", 2);

    public HistoryExclusions Exclusions { get; } = new(gateway);

    /// <param name="retention">Null disables history.</param>
    public async Task SetAsync(string volume, TimeSpan? retention, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        if (retention is not null) await gateway.Formats.RequireAsync(Need, cancellation);
        var status = await tree.History!.KeepAsync(retention);
        if (status == FileStatus.NotEmpty) throw OperationException.Conflict($"volume {volume} has snapshots; delete them first");
        HistoryErrors.RequireChanged(volume, status);
    }

    /// <summary>Lets all of the present history give way when space is short.</summary>
    public async Task ReleaseAsync(string volume, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        if (!tree.History!.IsKept) throw HistoryErrors.Disabled(volume);
        HistoryErrors.RequireChanged(volume, await tree.History.ReleaseAsync());
    }

    /// <summary>The files that were deleted from a directory, newest first. Checks no permissions.</summary>
    public async Task<IReadOnlyList<DeletedReport>> ListDeletedAsync(string volume, string path, CancellationToken cancellation)
    {
        var (tree, _) = await OwnedFiles.RequireAsync(gateway, volume, cancellation);
        var found = await tree.Paths.WalkAsync(tree.Root, [.. PathNames.Split(path)], NameMatch.Exact, null, cancellation);
        if (found.Status is FileStatus.NoEntry or FileStatus.PathNotFound)
            throw new OperationException(ErrorCode.NotFound, $"{path} does not exist; if it was deleted, list its parent directory");
        FileErrors.Require(found.Status, path);
        if (found.Attributes.Type != InodeType.Directory) throw OperationException.Conflict($"{path} is not a directory");

        var (status, names) = tree.History!.ListDeleted(found.Attributes.Inode, DeletedMax);
        return status switch
        {
            FileStatus.Ok => [.. names.Select(ToReport)],
            FileStatus.Stale => throw HistoryErrors.Disabled(volume),
            _ => throw new OperationException(ErrorCode.Unavailable, "the history is being loaded; try again"),
        };
    }

    private static DeletedReport ToReport(DeletedName one) => new(
        Encoding.UTF8.GetString(one.Name.Span), one.Type == InodeType.Directory, one.Size, DateTimeOffset.FromUnixTimeSeconds(one.Second),
        one.IsDropped);
}
