using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.FileSystem.Data;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Trees;
using Gateway.Hosting.Serving;
using Gateway.Hosting.Volumes;
using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Reports the owed slices of nodes by file, and copies them at once if asked to.</summary>
internal sealed class HealOperations(GatewayVolumes volumes, FileServer server)
{
    /// <summary>Without a path, the search for names ends after so many files. A large volume would take hours.</summary>
    private const int SearchedMax = 100_000;

    /// <param name="path">A file or directory; null for the whole volume.</param>
    /// <param name="now">First copies the owed slices at full speed, until no more can be copied.</param>
    /// <param name="cancellation">Cancelled when the caller disconnects. The remaining slices are copied at the usual rate.</param>
    /// <returns>Null if the path does not exist.</returns>
    /// <exception cref="OperationException">Another gateway owns the volume.</exception>
    public async Task<HealReport?> RunAsync(string volume, string? path, bool now, CancellationToken cancellation)
    {
        if (server.Find(volume) is not { } files || volumes.Find(volume)?.Owned is not { } owned)
            throw OtherOwner.Of(volume, volumes.Find(volume)?.Status);
        if (path is null) return await RunAsync(volume, owned, files, [], null, now, cancellation);

        // Buffered data belongs to the file too.
        await files.FlushAsync();
        await Job.YieldThread();
        var names = VolumePath.Of(path, volume);
        if (files.Slices.Collect(names, cancellation) is not { Status: FileStatus.Ok } collected) return null;

        var only = collected.Slices.Select(slice => slice.Id).ToHashSet();
        return await RunAsync(volume, owned, files, names, only, now, cancellation);
    }

    private static async Task<HealReport> RunAsync(
        string volume, OwnedVolume owned, FileTree tree, IReadOnlyList<byte[]> names, HashSet<SliceId>? only, bool now,
        CancellationToken cancellation)
    {
        if (now) await owned.HealAsync(only, cancellation);

        var owed = owned.Owed.Where(copy => only is null || only.Contains(copy.Slice.Id)).ToList();
        var nodes = owned.Status.Nodes.Select(node => ToReport(volume, node, only is null ? null : owed))
            .Where(node => node.Slices > 0).OrderBy(node => node.Node, StringComparer.Ordinal).ToList();
        var bySlice = owed.ToLookup(copy => copy.Slice.Id);
        var (wanted, searchedMax) = (owed.Select(copy => copy.Slice.Id).ToHashSet(), only is null ? SearchedMax : int.MaxValue);
        var files = owed.Count == 0 ? [] : tree.Slices.FindFiles(names, wanted, HealReport.FilesMax, searchedMax, cancellation);
        return new HealReport
        {
            OwedSlices = nodes.Sum(node => node.Slices),
            OwedBytes = nodes.Sum(node => node.Bytes),
            Nodes = nodes,
            Files = [.. files.Select(file => ToReport(volume, file, bySlice))],
        };
    }

    // The status also counts what does not fit into the ledger.
    private static OwingReport ToReport(string volume, NodeStanding node, List<OwedCopy>? only) =>
        only?.FindAll(copy => copy.Node == node.Node) is { } copies
            ? new OwingReport(volume, node.Node, node.State, copies.Count, copies.Sum(copy => (long)copy.Slice.Length))
            : new OwingReport(volume, node.Node, node.State, node.OwedSlices, node.OwedBytes);

    private static OwedFileReport ToReport(string volume, FoundFile file, ILookup<SliceId, OwedCopy> owed)
    {
        var copies = file.Slices.SelectMany(slice => owed[slice.Id]).ToList();
        return new OwedFileReport(
            $"/{volume}{file.Path}", copies.Sum(copy => (long)copy.Slice.Length),
            [.. copies.Select(copy => copy.Node).Distinct().Order(StringComparer.Ordinal)]);
    }
}
