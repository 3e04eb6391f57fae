using Gateway.Cluster.Reports;
using Gateway.FileSystem.History;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Replication.Owner.Upkeep;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Compares the replicas of files and volumes, and finds the files that cannot be read.</summary>
internal sealed class VerifyOperations(GatewayVolumes volumes, FileServer server)
{
    /// <param name="path">A file or directory; null for all volumes that this gateway owns.</param>
    /// <returns>Null if the path does not exist.</returns>
    /// <exception cref="OperationException">Another gateway owns the volume.</exception>
    public async Task<VerifyReport?> RunAsync(string? path, CancellationToken cancellation)
    {
        if (path is not null) return await RunForPathAsync(path, cancellation);

        var reports = new List<VerifyReport>();
        foreach (var (volume, lifecycle) in volumes.Lifecycles)
        {
            if (lifecycle.Owned is not null) reports.Add(await RunForVolumeAsync(volume, cancellation));
        }

        return reports.Count > 0 ? VerifyReport.Sum(reports) : throw OtherOwner.Of(volumes.Statuses);
    }

    /// <exception cref="OperationException">Another gateway owns the volume.</exception>
    public async Task<VerifyReport> RunForVolumeAsync(string volume, CancellationToken cancellation)
    {
        var owned = volumes.Find(volume)?.Owned ?? throw OtherOwner.Of(volume, volumes.Find(volume)?.Status);
        var result = await owned.VerifyAsync(null, cancellation);
        if (result.HasDamagedRows) return Report(volume, result, []);

        // Without the files, nothing can be said about their content.
        var tree = server.Find(volume) ?? throw OtherOwner.Of(volume, volumes.Find(volume)?.Status);
        var report = Report(volume, result, tree.History!.FindUnreadable(result.Unreadable, null, cancellation));
        var miscounts = tree.Quotas.Verify(cancellation).ConvertAll(problem => new DifferenceReport("", $"quotas of {volume}", problem));
        return report with { Clean = report.Clean && miscounts.Count == 0, Differences = [.. report.Differences, .. miscounts] };
    }

    private async Task<VerifyReport?> RunForPathAsync(string path, CancellationToken cancellation)
    {
        if (await OwnedPath.FindAsync(volumes, server, path, cancellation) is not var (volume, owned, tree, _, collected)) return null;

        var digest = collected.Content is { } content ? await tree.Slices.DigestAsync(content, cancellation) : null;
        var result = await owned.VerifyAsync(collected.Slices, collected.Rows, cancellation);
        var status = owned.Status;
        var holders = status.Layout is null ? null : collected.Slices.SelectMany(slice => owned.NodesOf(slice.Id).Nodes).ToHashSet();
        var nodes = status.Nodes.Where(node => !node.IsNonVoting || holders?.Contains(node.Node) == true);
        return Report(volume, result, tree.History!.FindUnreadable(result.Unreadable, collected.Inodes, cancellation)) with
        {
            FilesChecked = collected.Inodes.Count,
            File = collected.Content is null ? null : FileReport.Of(collected.Content, digest, result, nodes, holders is not null),
        };
    }

    private static VerifyReport Report(string volume, VerifyResult result, IReadOnlyList<UnreadableFile> unreadable) => new()
    {
        Clean = result.Clean && unreadable.Count == 0,
        SlicesChecked = result.SlicesChecked,
        SlicesSpilled = result.SlicesSpilled,
        EntriesChecked = result.EntriesChecked,
        BytesRead = result.BytesRead,
        Differences =
        [
            .. UnreadableReport.Of(volume, unreadable),
            .. result.Differences.Select(found => new DifferenceReport(found.Node, found.What, found.Problem)),
        ],
    };
}
