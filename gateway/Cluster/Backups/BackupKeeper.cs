using System.Collections.Concurrent;
using System.Collections.Immutable;
using Gateway.Cluster.Records;
using Gateway.Cluster.Reports;
using Gateway.Replication;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Standby;

namespace Gateway.Cluster.Backups;

/// <summary>Keeps a <see cref="BackupRun"/> for each backup and each volume that this gateway serves. Any thread.</summary>
internal sealed class BackupKeeper : IAsyncDisposable
{
    private readonly ControlWatch _watch;
    private readonly SemaphoreSlim _changing = new(1);
    private readonly Dictionary<string, OwnedVolume> _volumes = [];
    private readonly ConcurrentDictionary<(Guid Backup, string Volume), BackupRun> _runs = new();
    private readonly Dictionary<Guid, RateLimit> _rates = [];
    private volatile BackupsRecord _record = new();
    private long _version = -1;

    public BackupKeeper(BackupSite site)
    {
        Site = site;
        Restored = new RestoredVolumes(site);
        Points = new OpenedPoints(site);
        Points.DeleteScratch();
        _watch = new ControlWatch(
            site.Control, ControlKeys.Backups, (view, _) => LearnAsync(view.Values.GetValueOrDefault(ControlKeys.Backups)),
            site.Loops, site.Logger);
    }

    public BackupSite Site { get; }

    public RestoredVolumes Restored { get; }

    public OpenedPoints Points { get; }

    /// <summary>As last read.</summary>
    public ImmutableList<BackupEntry> Backups => _record.Backups;

    /// <summary>Null unless the volume is served here.</summary>
    public BackupRun? Find(BackupEntry backup, string volume) => _runs.GetValueOrDefault((backup.Id, volume));

    public List<BackupProgress> ProgressOf(BackupEntry backup) =>
    [
        .. _runs.Where(run => run.Key.Backup == backup.Id).Select(run => run.Value.Progress)
            .Select(one => one with { IsLate = backup.WarnAfterSeconds is null && one.Problem is not null && HaveAllStopped(one.Volume) })
            .OrderBy(one => one.Volume, StringComparer.Ordinal),
    ];

    /// <summary>Puts a change into effect before the watch reports it.</summary>
    public async Task ReadAsync(CancellationToken cancellation) =>
        await LearnAsync(await Site.Control.ReadAsync(ControlKeys.Backups, cancellation));

    /// <summary>Backs a volume up while the server runs.</summary>
    public IVolumeServer Wrap(string volume, IVolumeServer server) => new BackedUpVolume(volume, server, this);

    public async ValueTask DisposeAsync()
    {
        await _watch.DisposeAsync();
        await ChangeAsync(_volumes.Clear);
        await Restored.DisposeAsync();
        _changing.Dispose();
    }

    private bool HaveAllStopped(string volume) => BackupAlerts.HaveAllStopped(
        _runs.Where(run => run.Key.Volume == volume).Select(run => (run.Value.Work.Entry, run.Value.Progress)), Site.Time.GetUtcNow());

    private Task LearnAsync(ControlValue? value) => ChangeAsync(() =>
    {
        if ((value?.Version ?? 0) <= _version) return;
        _record = BackupsRecord.Read(value);
        _version = value?.Version ?? 0;
    });

    private async Task ChangeAsync(Action change)
    {
        await _changing.WaitAsync();
        try
        {
            change();
            foreach (var (key, run) in _runs.Where(pair => !IsWanted(pair.Value.Work)).ToList())
            {
                await run.DisposeAsync();
                _runs.TryRemove(key, out _);
            }

            Site.Memory.Divide(Backups.ConvertAll(backup => backup.Id));
            foreach (var backup in Backups)
            {
                foreach (var (name, volume) in _volumes.Where(pair => !_runs.ContainsKey((backup.Id, pair.Key))))
                    _runs[(backup.Id, name)] = new BackupRun(TaskOf(backup, name, volume));
            }

            if (_version >= 0) DeleteUnusedCatalogs();
        }
        finally
        {
            _changing.Release();
        }
    }

    // A run takes a missing turn itself.
    private bool IsWanted(BackupTask task) =>
        _volumes.GetValueOrDefault(task.Volume)?.BackupSource == task.Source
        && Backups.Exists(backup => backup == task.Entry with { Turn = task.Entry.Turn ?? backup.Turn });

    private BackupTask TaskOf(BackupEntry backup, string name, OwnedVolume volume)
    {
        if (backup.BytesPerSecond > 0 && _rates.GetValueOrDefault(backup.Id)?.BytesPerSecond != backup.BytesPerSecond)
            _rates[backup.Id] = new RateLimit(backup.BytesPerSecond, Site.Time);
        var key = new Lazy<RecoveryKey>(() => RecoveryKey.Parse(Site.Seal.OpenSetting(_record.RecoveryKey ?? "")));
        return new BackupTask(
            Site, backup, key, backup.BytesPerSecond > 0 ? _rates[backup.Id] : null, name, volume.Record.VolumeId, volume.BackupSource)
        {
            Points = Points,
        };
    }

    private void DeleteUnusedCatalogs()
    {
        try
        {
            var root = CatalogFiles.RootIn(Site.Data);
            foreach (var path in Directory.Exists(root) ? Directory.GetDirectories(root) : [])
            {
                if (Guid.TryParseExact(Path.GetFileName(path), "D", out var id) && !Backups.Exists(backup => backup.Id == id))
                    CatalogFiles.Delete(path);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LoopState.LogRetry(Site.Logger, "delete the catalog of a removed backup", error.Message);
        }
    }

    private sealed class BackedUpVolume(string name, IVolumeServer server, BackupKeeper keeper) : IVolumeServer
    {
        public async Task StartAsync(OwnedVolume volume, CancellationToken cancellation)
        {
            await server.StartAsync(volume, cancellation);
            keeper.Restored.Begin(name, volume);
            await keeper.ChangeAsync(() => keeper._volumes[name] = volume);
        }

        // The runs only read, so clients need not wait for their end. They must end before the rows are closed.
        public async Task<bool> StopAsync(ServerStop reason, CancellationToken cancellation)
        {
            keeper.Restored.End(name);
            var ending = Task.Run(() => keeper.ChangeAsync(() => keeper._volumes.Remove(name)), CancellationToken.None);
            try
            {
                return await server.StopAsync(reason, cancellation);
            }
            finally
            {
                await ending;
            }
        }
    }
}
