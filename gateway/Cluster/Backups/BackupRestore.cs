using System.Security.Cryptography;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Records;
using Gateway.Cluster.Recovery;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Backups;
using Gateway.Replication.Disks;
using Gateway.Replication.Links;
using Gateway.Replication.Nodes;
using Gateway.Replication.Owner;
using Gateway.Replication.Rows;
using Gateway.Replication.Salvage;
using Gateway.Replication.Store;
using Gateway.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Backups;

/// <summary>
/// Makes an empty directory the data directory of a single machine, with the metadata of a backup. It never writes to that.
/// </summary>
/// <param name="data">Absolute, without a slash at the end.</param>
internal sealed class BackupRestore(Backup backup, BackupPlace place, RecoveryKey key, string data, TimeProvider time)
{
    public const int UsualNodes = 3;

    /// <summary>The clients of the old site have nothing open here, and must not be told of a restart.</summary>
    private static readonly byte[] ClientKinds =
    [
        RowKeys.LockPrefix, RowKeys.SharePrefix, RowKeys.LockClientPrefix, RowKeys.WaiterPrefix, RowKeys.MonitorPrefix, RowKeys.OpenPrefix,
        RowKeys.OpenLockPrefix, RowKeys.LeasePrefix, RowKeys.ConnectionPrefix, RowKeys.ReplyPrefix, RowKeys.Nfs4Prefix,
    ];

    private readonly List<string> _warnings = [];
    private readonly List<RestoredVolume> _volumes = [];
    private SavedRecords? _saved;
    private long _contentBytes;

    public required PointChoice Choice { get; init; }

    public required int Nodes { get; init; }

    /// <summary>Whoever knows the old secret gets nothing from it here. Passwords, tokens and backups are lost with it.</summary>
    public bool HasNewSecret { get; init; }

    private string LatestDirectory => Path.Join(CatalogFiles.RootIn(data), "latest");

    /// <exception cref="OperationException">It is not a new or empty directory.</exception>
    public static void RequireEmpty(string data)
    {
        if (File.Exists(data) || Directory.Exists(data) && ListEntries(data).Any())
            throw new OperationException(ErrorCode.AlreadyExists, $"{data} is not empty: restore into a new or empty directory");
    }

    /// <summary>After a failure the directory is empty again.</summary>
    public async Task<RestoreReport> RunAsync(CancellationToken stop)
    {
        var searches = await Choice.ListAsync(backup, stop);
        LinuxDisk.MakeDirectory(data);
        using var held = DirectoryLock.TryTake(data) ?? throw OperationException.Conflict($"{data} is in use");
        RequireEmpty(data);
        try
        {
            return await WriteAsync(searches, stop);
        }
        catch (Exception error)
        {
            foreach (var entry in ListEntries(data).ToList())
            {
                if (entry is DirectoryInfo directory) directory.Delete(recursive: true);
                else entry.Delete();
            }

            if (error is NodeStartException or LmdbException or DiskException)
                throw new StartException($"cannot restore into {data}: {error.Message}", error);
            throw;
        }
        finally
        {
            File.Delete(Path.Join(data, DirectoryLock.FileName));
        }
    }

    private static IEnumerable<FileSystemInfo> ListEntries(string data) =>
        new DirectoryInfo(data).EnumerateFileSystemInfos().Where(entry => entry.Name is not ("lost+found" or DirectoryLock.FileName));

    private async Task<RestoreReport> WriteAsync(List<PointSearch> searches, CancellationToken stop)
    {
        new RestoreMarks(data).Begin();
        var secret = HasNewSecret ? RandomNumberGenerator.GetBytes(searches[0].Head.Secret.Length) : searches[0].Head.Secret;
        var (former, cluster) = (ClusterSecret.FromKey(searches[0].Head.Secret), ClusterSecret.FromKey(secret));
        foreach (var search in searches)
        {
            if (IsDeleted(search))
                WarnUnlessRemoved(search);
            else if (await search.FindAsync(Choice.MayBePartial, stop) is { } point)
                await RestoreAsync(search, point, former, cluster.Cluster, stop);
            else if (!Choice.IsTooEarlyFor(search))
                throw Choice.Explain(search);
            else
                _warnings.Add($"Volume {search.Head.Volume} is left out: its first point is later.");
        }

        if (_volumes.Count == 0) throw Choice.Explain(searches[0]);
        await CompareWithLatestAsync(former, stop);
        var values = new RestoredValues(_saved, former.Cluster, cluster, _volumes);
        using (var control = ClusterControl.Open(new ControlOptions(), data, cluster.Cluster, time, NullLoggerFactory.Instance))
        {
            var document = new ClusterDocument(cluster.Cluster, values.Make(backup, place, key, time.GetUtcNow()).All);
            await ClusterImport.RunAsync(control.Plane, cluster.Cluster, document, overwrites: false, stop);
        }

        // So `up` needs no --nodes, which the settings of a service would lack.
        if (Nodes != UsualNodes) KeptNodes.Write(data, [.. MachineNode.Slots.Take(Nodes)]);
        SharedSecret.Save(CommonSettings.OwnSecretFile(data), secret);
        new RestoreMarks(data).Finish();
        _warnings.AddRange(FindWarnings(values));
        return new RestoreReport(data, [.. _volumes.Select(one => RestoredPoint.Of(one.Name, one.Point))], _warnings);
    }

    private async Task CompareWithLatestAsync(ClusterSecret secret, CancellationToken stop)
    {
        var points = _volumes.ConvertAll(volume => volume.Point);
        var later = await LaterRecords.ReadAsync(backup, secret, points, LatestDirectory, stop);
        foreach (var volume in _volumes)
        {
            var search = later.Latest.Find(search => search.Backup.Volume == volume.Record.VolumeId);
            if (search?.FindExpiry(volume.Point.Chain.Last) is not { } expiry) continue;
            var day = PointInTimeText.Format(expiry.ToUnixTimeSeconds());
            _warnings.Add(
                $"If the old site still runs, it deletes this state of volume {volume.Name} from the backup after {day}. "
                + "Once this site is resumed, the state stays as long as it is needed.");
        }

        if (_saved is null || Choice.KeepsOldAccess) return;
        (_saved, var warnings) = later.Restrict(_saved, points.Max(point => point.Chain.Last.Writer.Turn), time.GetUtcNow());
        _warnings.AddRange(warnings);
    }

    private IEnumerable<string> FindWarnings(RestoredValues values)
    {
        foreach (var name in values.Closed) yield return $"The exports and shares of volume {name} are unknown, so it has none.";
        foreach (var (name, record) in (_saved?.Values ?? ControlValues.None).Volumes.OrderBy(known => known.Key, StringComparer.Ordinal))
        {
            if (!_volumes.Exists(one => one.Name == name))
                yield return $"Volume {name} is not restored.";
            else if (record.Layout is not null)
                yield return $"Volume {name} was spread. It has whole copies until you set its protection again with nasgate volume set.";
        }

        if (new DriveInfo(data).AvailableFreeSpace is var free && _contentBytes * Nodes > free)
        {
            yield return $"The nodes need {_contentBytes * Nodes >> 20} MiB for the content, and {data} has {free >> 20} MiB. "
                + (_contentBytes < free ? "Restore with --nodes 1, and let other machines join." : "Use a larger disk.");
        }
    }

    // A backup keeps the folder of a deleted volume. The records of a volume that was written later do not have it.
    private bool IsDeleted(PointSearch search) =>
        _volumes.Exists(one => one.Name == search.Head.Volume) || _saved?.ShowsDeletion(search.Backup.Volume, search.Head.Time) == true;

    // A site that was restored without a volume, or to a time before it, does not know it. But nobody has removed it.
    private void WarnUnlessRemoved(PointSearch search)
    {
        if (_saved?.Values.HasDeleted(search.Backup.Volume) != false || _volumes.Exists(one => one.Name == search.Head.Volume)) return;
        _warnings.Add($"Volume {search.Head.Volume} is left out, because the site did not have it then. --volume restores it alone.");
    }

    private async Task RestoreAsync(PointSearch search, FoundPoint point, ClusterSecret former, Guid cluster, CancellationToken stop)
    {
        var (id, name) = (point.Backup.Volume, point.Point.Volume);
        if (VolumeName.Problem(name) is not null)
            throw new BackupException(BackupFault.Damaged, "a volume in the backup has an invalid name");
        using var files = new CatalogFiles(RestoredContent.DirectoryOf(data, id));
        using var rows = LmdbRowStore.Open(Path.Join(data, "gateway", "rows", $"{id:D}"));
        await using var slices = await point.OpenSlicesAsync(files.Open("catalog"), () => files.Open("newest"), stop);
        await point.RebuildAsync(slices, rows, stop);
        if (slices.Problem is { } problem) _warnings.Add($"{problem} in the backup is missing or damaged, so files may lack content.");
        using (var view = rows.OpenSnapshot())
        {
            _warnings.AddRange(ExcludedContent.Warn(view, name));
            _contentBytes += LiveTrays.ReadIds(view).SelectMany(tray => LiveTrays.ReadSlices(view, tray))
                .Where(slice => !point.Point.Content.LeavesOut || !slices.IsLeftOut(slice)).Sum(slice => (long)slice.Length);
            if (new RecordsSeal(former).Open(RecordsRow.Read(view)) is { IsPartial: false } saved && !(_saved?.SavedAt >= saved.SavedAt))
                _saved = saved;
        }

        var authority = _saved?.Values.Find(SidAuthority.Key) is { } stored ? SidAuthority.Parse(stored.Json) : former.Cluster;
        var lists = new RevokedLists(name, new SidMap(authority), time, _warnings);
        if (!Choice.KeepsOldAccess) await lists.ReadAsync(point.Backup, point.Id, rows.OpenSnapshot, LatestDirectory, stop);

        var leftOut = new LeftOutFiles(slices, time);
        var seed = new VolumeSeed(id, rows, time)
        {
            Cluster = cluster,
            Nodes = [.. MachineNode.Slots.Take(Nodes).Select(node => (node.Name, Path.Join(data, node.Name)))],
            HighestEpoch = await point.Backup.FindHighestEpochAsync(stop),
            LeaseMilliseconds = ReplicationOptions.DefaultLeaseMilliseconds,
            DroppedKinds = ClientKinds,
            HistoryFrom = point.Point.Content.HistoryFrom,
            LeftOut = point.Point.Content.LeavesOut ? (leftOut.RemoveAsync, slices.IsLeftOut) : null,
            RestrictAsync = lists.IsEmpty ? null : lists.ApplyAsync,
        };
        _volumes.Add(new RestoredVolume(name, point.Point, await seed.WriteAsync(stop)));
        if (leftOut.Removed > 0) _warnings.Add($"So volume {name} lacks {CountText.Format(leftOut.Removed, "file")}.");
        _warnings.AddRange(PointChoice.WarnOf(search, point.Point));
    }
}

/// <summary>The result of <c>backup restore</c>. Scripts rely on the names of its JSON.</summary>
internal sealed record RestoreReport(string Data, IReadOnlyList<RestoredPoint> Volumes, IReadOnlyList<string> Warnings);

/// <param name="Point">As <c>--point</c> takes it.</param>
internal sealed record RestoredPoint(string Volume, DateTimeOffset Time, bool IsWhole, string Point)
{
    public static RestoredPoint Of(string volume, BackupPoint point) =>
        new(volume, point.Time, point.Content.IsWhole(), point.Chain.Last.ToShortString());
}
