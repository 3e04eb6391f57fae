using System.Text;
using Gateway.FileSystem;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Offline;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Extraction;

/// <summary>Rebuilds the rows of a volume in the scratch directory of a target, and copies the files that they describe.</summary>
/// <param name="directory">Of the source.</param>
internal sealed class VolumeExtraction(OfflineCopy source, string directory, string targetPath, string? path)
{
    public async Task<ExtractReport> RunAsync(CancellationToken stop)
    {
        using var target = TargetDirectory.Create(targetPath);
        using var store = LmdbRowStore.Open(target.RowsPath);
        try
        {
            return await CopyAsync(store, target, stop);
        }
        finally
        {
            // A sync could outlast the few seconds that an interrupted command has to remove the scratch directory.
            store.Abandon();
        }
    }

    /// <param name="path">The file or directory of the volume to copy; null for all.</param>
    /// <param name="isLeftOut">True for the slices that a backup has left out. Their files are only counted.</param>
    public static void CopyFiles(
        IRowReader rows, SliceReading tryRead, TargetDirectory target, string? path, ExtractReport report, CancellationToken stop,
        Func<SliceRef, bool>? isLeftOut = null)
    {
        var metadata = new MetadataCopy(rows, report.NotCopied);
        var files = new FileCopy(rows, target.Scratch, new ContentCopy(rows, tryRead, report, stop), metadata, report)
        {
            IsLeftOut = isLeftOut,
        };
        var names = (path ?? "").Split('/').Where(name => name is not ("" or ".")).Select(name => Encoding.UTF8.GetBytes(name));
        new TreeCopy(rows, [.. names], files, metadata, report).Run(target.Root, stop);
    }

    private async Task<ExtractReport> CopyAsync(LmdbRowStore store, TargetDirectory target, CancellationToken stop)
    {
        var isRebuilt = await source.RebuildAsync(store, stop);
        using var rows = store.OpenSnapshot();
        if (!isRebuilt || !InodeRows.TryGet(rows, InodeId.RootInode, out _)) throw NoFiles(isRebuilt);

        var report = BeginReport(rows);
        CopyFiles(rows, (slice, offset, bytes) => source.TryReadSlice(rows, slice, offset, bytes), target, path, report, stop);
        if (report.ProblemCount > 0 && TrayRows.ReadAll(rows).Any())
            report.Warnings.Add("The volume is spread, so no node has all content. Name the directories of other nodes with --with.");
        else if (!source.HasSlices && report.ProblemCount > 0)
            report.Warnings.Add("The node has no slices. If it is a witness, extract from a data node instead.");
        return report;
    }

    private OperationException NoFiles(bool isRebuilt)
    {
        var reason = isRebuilt && source is { HasSlices: true, LastIndex: 0 } ? "it has no journal, like a node that does not vote"
            : isRebuilt ? "its journal is empty or damaged at the beginning"
            : source.HasSlices ? "it has no intact checkpoint"
            : "it has no checkpoint and no file data, like a witness";
        return new OperationException(ErrorCode.DataLoss, $"cannot list the files of {directory}: {reason}. Try another node");
    }

    private ExtractReport BeginReport(IRowSnapshot rows)
    {
        var report = new ExtractReport
        {
            Volume = Path.GetFileName(directory),
            Target = targetPath,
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
