using Gateway.Replication;
using Gateway.Replication.Disks;
using Gateway.Replication.Offline;
using Gateway.Replication.Rows;

namespace Gateway.Extraction;

/// <summary>Copies the files of a volume from the directory of one stopped node to a local directory.</summary>
/// <param name="volume">See <see cref="VolumeChoice"/>.</param>
/// <param name="path">The file or directory of the volume to copy; null for all.</param>
internal sealed class Extractor(string nodeDirectory, string targetDirectory, string? volume = null, string? path = null)
{
    private readonly string _node = Path.TrimEndingDirectorySeparator(Path.GetFullPath(nodeDirectory));
    private readonly string _target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(targetDirectory));

    /// <summary>Blocks its thread until all is copied.</summary>
    public async Task<ExtractReport> RunAsync(CancellationToken stop)
    {
        if (!Directory.Exists(_node))
            throw new OperationException(ErrorCode.NotFound, $"{_node} does not exist, or is not a directory that this user can reach");

        using var node = OfflineNode.TryOpen(_node)
            ?? throw new OperationException(ErrorCode.Conflict, $"{_node} is in use by a running node: stop it first");
        var directory = VolumeChoice.Find(_node, node.Copies, volume);
        TargetDirectory.Check(_target, node.Copies.Prepend(_node));
        using var source = new OfflineCopy(directory, stop);
        try
        {
            var report = await new VolumeExtraction(source, directory, _target, path).RunAsync(stop);

            // The scratch directory is gone by now, as this may take long and cannot be interrupted.
            using var target = LocalFiles.OpenDirectory(_target);
            LocalFiles.Flush(target);
            return report;
        }
        catch (Exception error)
            when (error is DiskException { Fault: DiskFault.Full } || (error is IOException io && LocalFiles.IsFull(io)))
        {
            throw new OperationException(
                ErrorCode.NoSpace,
                $"no space left for {_target}, which has only some of the files: extract to a larger disk, or in parts with --path");
        }
        catch (LmdbException error)
        {
            throw new IOException($"cannot keep scratch data in {_target}: {error.Message}", error);
        }
        catch (Exception error) when (error is InvalidDataException or InvariantException)
        {
            throw new OperationException(
                ErrorCode.DataLoss, $"{directory} is inconsistent, or was written by a newer version: {error.Message}");
        }
    }
}
