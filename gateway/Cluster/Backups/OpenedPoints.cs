using Gateway.FileSystem.Restores;
using Gateway.Replication.Backups;

namespace Gateway.Cluster.Backups;

/// <summary>Opens points for restores into the volumes of this gateway, and knows which backups are being read. Any thread.</summary>
internal sealed class OpenedPoints(BackupSite site)
{
    private readonly Lock _gate = new();

    /// <summary>Each with the volume that receives its files.</summary>
    private readonly Dictionary<OpenedPoint, string> _opened = [];

    private int _count;

    private string Scratch => Path.Join(CatalogFiles.RootIn(site.Data), "points");

    /// <summary>Deletes what a killed process has left. Call before a point is opened.</summary>
    public void DeleteScratch() => CatalogFiles.Delete(Scratch);

    /// <summary>True while a restore reads a backup for the volume, from before it has its row.</summary>
    public bool IsReadFor(string volume)
    {
        lock (_gate) return _opened.ContainsValue(volume);
    }

    /// <summary>For a new restore or a dry run. A volume has one at a time, because each needs space for all rows.</summary>
    /// <exception cref="BackupException">The backup cannot be read, or has no such point.</exception>
    public Task<OpenedPoint> OpenAsync(
        string volume, Guid backup, Func<Backup, Task<FoundPoint>> find, CancellationToken cancellation) => OpenedPoint.AskAsync(
        () => LoadAsync(Add(volume, isAlone: true), backup, find, cancellation), isPatient: false, site.Time, cancellation);

    /// <summary>For a restore that was interrupted.</summary>
    /// <exception cref="BackupException">The backup cannot be read, or no longer has the point.</exception>
    public async Task<IBackedUpFiles> ReopenAsync(string volume, BackupOrigin origin, CancellationToken cancellation)
    {
        return await OpenedPoint.AskAsync(
            () => LoadAsync(Add(volume, isAlone: false), origin.Backup, FindAsync, cancellation), isPatient: true, site.Time, cancellation);

        async Task<FoundPoint> FindAsync(Backup backup) =>
            await PointSearch.OpenAsync(backup.Of(origin.Volume), null, cancellation) is { } search
                ? await search.ReadAsync(origin.Point, cancellation)
                : throw new BackupException(BackupFault.NotFound, $"{backup.Target.Location} no longer has the volume");
    }

    private OpenedPoint Add(string volume, bool isAlone)
    {
        lock (_gate)
        {
            if (isAlone && _opened.ContainsValue(volume))
                throw OperationException.Conflict($"another restore is reading a backup for volume {volume}", "see nasgate job list");

            var point = new OpenedPoint(Path.Join(Scratch, $"{++_count}"), site.Time, Remove);
            _opened.Add(point, volume);
            return point;
        }
    }

    private void Remove(OpenedPoint point)
    {
        lock (_gate) _opened.Remove(point);
    }

    private async Task<OpenedPoint> LoadAsync(
        OpenedPoint point, Guid id, Func<Backup, Task<FoundPoint>> find, CancellationToken cancellation)
    {
        try
        {
            var record = await BackupsRecord.In(site.Control).FindAsync(cancellation);
            var entry = record?.Backups.Find(one => one.Id == id)
                ?? throw new BackupException(BackupFault.NotFound, "the backup was removed");
            var key = RecoveryKey.Parse(site.Seal.OpenSetting(record.RecoveryKey!));
            var backup = await point.ConnectAsync(entry.Place.Unseal(site.Seal).Open(null, site.Time), key, cancellation);
            if (backup.Id != id && backup.Id != Guid.Empty)
                throw new BackupException(BackupFault.NotFound, $"{entry.Place} has another backup than {entry.Name}");
            await point.LoadAsync(id, await find(backup), cancellation);
            return point;
        }
        catch
        {
            await point.DisposeAsync();
            throw;
        }
    }
}
