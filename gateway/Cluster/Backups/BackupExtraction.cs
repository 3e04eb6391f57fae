using Gateway.Cluster.Extraction;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Settings;

namespace Gateway.Cluster.Backups;

/// <summary>Copies the files of one point to a local directory.</summary>
/// <param name="path">The file or directory of the volume to copy; null for all.</param>
internal sealed class BackupExtraction(Backup backup, PointChoice choice, string targetDirectory, string? path)
{
    private readonly string _target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(targetDirectory));

    /// <summary>A slice may have many extents.</summary>
    private (SliceRef Slice, byte[]? Content) _last;

    /// <summary>Blocks its thread until all is copied.</summary>
    public async Task<ExtractReport> RunAsync(CancellationToken stop)
    {
        TargetDirectory.Check(_target, backup.Target is DirectoryTarget ? [backup.Target.Location] : []);
        var (search, point) = await FindAsync(stop);
        try
        {
            return await Extractor.GuardAsync(backup.Target.Location, _target, () => CopyAsync(search, point, stop));
        }
        catch (OperationException error) when (error.Code == ErrorCode.NotFound && path is not null)
        {
            throw new OperationException(
                error.Code, $"{error.Message}: for a deleted file, give --at a time before. Write the path with / and in its exact case");
        }
    }

    private async Task<(PointSearch Search, FoundPoint Point)> FindAsync(CancellationToken stop)
    {
        var volumes = await choice.ListAsync(backup, stop);
        if (choice is { Named: not null, Volume: null }) volumes = volumes[..1];
        var names = volumes.Select(search => search.Head.Volume).Distinct().Order(StringComparer.Ordinal).ToList();
        if (names.Count > 1 && !names.Contains(GatewayOptions.FirstVolume))
            throw OperationException.Invalid($"the backup has several volumes: give --volume one of {string.Join(", ", names)}");
        if (names.Count > 1) volumes.RemoveAll(search => search.Head.Volume != GatewayOptions.FirstVolume);
        return await choice.FindAsync(volumes, stop);
    }

    private async Task<ExtractReport> CopyAsync(PointSearch search, FoundPoint point, CancellationToken stop)
    {
        using var target = TargetDirectory.Create(_target);
        using var files = new CatalogFiles(target.RowsPath);
        await using var slices = await point.OpenSlicesAsync(files.Open("catalog"), () => files.Open("newest"), stop);
        var store = files.Open("rows");
        await point.RebuildAsync(slices, store, stop);
        using var rows = store.OpenSnapshot();
        var report = new ExtractReport
        {
            Volume = $"{point.Backup.Volume:D}",
            Target = _target,
            LastChange = point.Point.Time,
            AppliedEntry = rows.Position.Index,
            LastEntry = rows.Position.Index,
        };
        report.Warnings.AddRange(PointChoice.WarnOf(search, point.Point));
        report.NotCopied.Snapshots = Snapshot.ReadAll(rows).Count;
        report.Warnings.AddRange(ExcludedContent.Warn(rows, point.Point.Volume));
        VolumeExtraction.CopyFiles(
            rows, (slice, offset, bytes) => TryRead(slices, rows, slice, offset, bytes, stop), target, path, report, stop,
            point.Point.Content.LeavesOut ? slices.IsLeftOut : null);
        if (slices.Problem is { } problem) report.Warnings.Add($"{problem} in the backup is missing or damaged.");
        return report;
    }

    private bool TryRead(BackupSlices slices, IRowReader rows, SliceRef slice, int offset, Span<byte> destination, CancellationToken stop)
    {
        if (_last.Slice != slice) _last = (slice, slices.ReadAsync(slice, isBulk: false, stop).GetAwaiter().GetResult());
        _last.Content?.AsSpan(offset, destination.Length).CopyTo(destination);
        return _last.Content is not null || SpilledRows.TryCopy(rows, slice, offset, destination);
    }
}
