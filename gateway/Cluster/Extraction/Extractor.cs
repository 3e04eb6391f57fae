using Gateway.Replication;
using Gateway.Replication.Disks;
using Gateway.Replication.Offline;
using Gateway.Replication.Rows;

namespace Gateway.Cluster.Extraction;

/// <summary>Copies the files of a volume from the directory of one stopped node to a local directory.</summary>
/// <param name="volume">See <see cref="FindCopy"/>.</param>
/// <param name="path">The file or directory of the volume to copy; null for all.</param>
internal sealed class Extractor(string nodeDirectory, string targetDirectory, string? volume = null, string? path = null)
{
    private readonly string _node = Path.TrimEndingDirectorySeparator(Path.GetFullPath(nodeDirectory));
    private readonly string _target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(targetDirectory));

    /// <summary>The directories of further stopped nodes, for the content that the first one lacks.</summary>
    public IReadOnlyList<string> Others { get; init; } = [];

    /// <summary>Blocks its thread until all is copied.</summary>
    public async Task<ExtractReport> RunAsync(CancellationToken stop)
    {
        var nodes = new Dictionary<string, OfflineNode>();
        try
        {
            foreach (var directory in Others.Select(Path.GetFullPath).Select(Path.TrimEndingDirectorySeparator).Prepend(_node).Distinct())
                nodes[directory] = Open(directory);
            return await RunAsync(nodes, stop);
        }
        finally
        {
            foreach (var node in nodes.Values) node.Dispose();
        }
    }

    /// <summary>Runs a copy, flushes its target, and explains its failures.</summary>
    public static async Task<ExtractReport> GuardAsync(string source, string target, Func<Task<ExtractReport>> copy)
    {
        try
        {
            var report = await copy();

            // The scratch directory is gone by now, as this may take long and cannot be interrupted.
            using var root = LocalFiles.OpenDirectory(target);
            LocalFiles.Flush(root);
            return report;
        }
        catch (Exception error)
            when (error is DiskException { Fault: DiskFault.Full } || (error is IOException io && LocalFiles.IsFull(io)))
        {
            throw new OperationException(
                ErrorCode.NoSpace,
                $"no space left for {target}, which has only some of the files: extract to a larger disk, or in parts with --path");
        }
        catch (LmdbException error)
        {
            throw new IOException($"cannot keep scratch data in {target}: {error.Message}", error);
        }
        catch (Exception error) when (error is InvalidDataException or InvariantException)
        {
            throw new OperationException(
                ErrorCode.DataLoss, $"{source} is inconsistent, or was written by a newer version: {error.Message}");
        }
    }

    private static OfflineNode Open(string directory) => Directory.Exists(directory)
        ? OfflineNode.TryOpen(directory)
            ?? throw new OperationException(ErrorCode.Conflict, $"{directory} is in use by a running node: stop it first")
        : throw new OperationException(ErrorCode.NotFound, $"{directory} does not exist, or is not a directory that this user can reach");

    private async Task<ExtractReport> RunAsync(Dictionary<string, OfflineNode> nodes, CancellationToken stop)
    {
        var directory = FindCopy(_node, nodes[_node].Copies, volume);
        var others = nodes.Where(node => node.Key != _node)
            .Select(node => FindCopy(node.Key, node.Value.Copies, Path.GetFileName(directory))).ToList();
        TargetDirectory.Check(_target, nodes.SelectMany(node => node.Value.Copies.Prepend(node.Key)));
        using var source = new OfflineCopy(directory, stop);
        foreach (var other in others) source.AddSlicesOf(other, stop);
        return await GuardAsync(directory, _target, () => new VolumeExtraction(source, directory, _target, path).RunAsync(stop));
    }

    /// <summary>Finds the copy to extract. Nodes know volumes by id only: the names are in the control plane.</summary>
    /// <param name="volume">The id or its beginning; null if the node has one volume.</param>
    /// <returns>The directory of the copy.</returns>
    private static string FindCopy(string directory, IReadOnlyList<string> copies, string? volume)
    {
        if (copies.Count == 0)
            throw new OperationException(ErrorCode.NotFound, $"{directory} holds no volume of a node{Suggest(directory)}");

        var matches = copies.Where(copy => Path.GetFileName(copy).StartsWith(volume ?? "", StringComparison.OrdinalIgnoreCase)).ToList();
        if (matches is [var only]) return only;

        var advice = $"nodes know only ids, so give --volume one of {string.Join(", ", copies.Select(Path.GetFileName))}";
        throw matches.Count == 0
            ? new OperationException(ErrorCode.NotFound, $"{directory} has no volume '{volume}'; {advice}")
            : new OperationException(ErrorCode.Invalid, $"{directory} has several volumes; {advice}");
    }

    // The data directory of `up` has its nodes one level down.
    private static string Suggest(string directory)
    {
        var nodes = Directory.EnumerateDirectories(directory, "node*").Where(node => OfflineNode.FindCopies(node).Count > 0);
        return nodes.Order(StringComparer.Ordinal).FirstOrDefault() is { } first ? $"; did you mean {first}?" : "";
    }
}
