using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Replication;
using Gateway.Replication.Disks;
using Gateway.Replication.Offline;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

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
            return await ExtractAsync(source, Path.GetFileName(directory), stop);
        }
        catch (Exception error)
            when (error is DiskException { Fault: DiskFault.Full } || (error is IOException io && LocalFiles.IsFull(io)))
        {
            throw new OperationException(
                ErrorCode.NoSpace,
                $"no space left for {_target}, which has only some of the files: extract to a larger disk, or in parts with --path");
        }
        catch (Exception error) when (error is InvalidDataException or InvariantException)
        {
            throw new OperationException(
                ErrorCode.DataLoss, $"{directory} is inconsistent, or was written by a newer version: {error.Message}");
        }
    }

    private async Task<ExtractReport> ExtractAsync(OfflineCopy source, string id, CancellationToken stop)
    {
        using var target = TargetDirectory.Create(_target);
        using var store = LmdbRowStore.Open(target.RowsPath);
        var isRebuilt = await source.RebuildAsync(store, stop);
        using var rows = store.OpenSnapshot();
        if (!isRebuilt || !InodeRows.TryGet(rows, InodeId.RootInode, out _)) throw NoFiles(source, isRebuilt);

        var report = BeginReport(source, id, rows);
        var metadata = new MetadataCopy(rows, report.NotCopied);
        var files = new FileCopy(rows, target.Scratch, new ContentCopy(rows, source, report, stop), metadata, report);
        var names = (path ?? "").Split('/').Where(name => name is not ("" or ".")).Select(name => Encoding.UTF8.GetBytes(name));
        new TreeCopy(rows, [.. names], files, metadata, report).Run(target.Root, stop);
        LocalFiles.Flush(target.Root);
        if (!source.HasSlices && report.ProblemCount > 0)
            report.Warnings.Add("The node has no slices. If it is a witness, extract from a data node instead.");
        return report;
    }

    private OperationException NoFiles(OfflineCopy source, bool isRebuilt)
    {
        var reason = isRebuilt ? "its journal is empty or damaged at the beginning"
            : source.HasSlices ? "it has no intact checkpoint"
            : "it has no checkpoint and no file data, like a witness";
        return new OperationException(ErrorCode.DataLoss, $"cannot list the files of {_node}: {reason}. Try another node's directory");
    }

    private ExtractReport BeginReport(OfflineCopy source, string id, IRowSnapshot rows)
    {
        var report = new ExtractReport
        {
            Volume = id,
            Target = _target,
            LastChange = DateTimeOffset.UnixEpoch.AddTicks(SystemRows.ReadClock(rows).ClockNanoseconds / TimeSpan.NanosecondsPerTick),
            AppliedEntry = rows.Position.Index,
            LastEntry = source.LastIndex,
            JournalDamaged = source.IsJournalDamaged || rows.Position.Index < source.LastIndex,
        };
        report.Warnings.AddRange(source.Warnings);
        report.NotCopied.Snapshots = Snapshot.ReadAll(rows).Count;
        return report;
    }
}
