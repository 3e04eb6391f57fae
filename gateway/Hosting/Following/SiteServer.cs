using System.Net;
using Gateway.Cluster.Records;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Identity.Users.Domains;
using Gateway.Replication.Backups;
using Gateway.Replication.Control;
using Gateway.Replication.Links;
using Gateway.Replication.Quorum;
using Gateway.Replication.Store;
using Gateway.Settings;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Following;

/// <summary>Serves the volumes of a second site. It has no part that would contact another machine. One caller at a time.</summary>
internal sealed class SiteServer : IAsyncDisposable
{
    private readonly EmbeddedControlPlane _control = new();
    private readonly Dictionary<string, (SiteVolume Volume, IVolumeStore Store, BackupPoint Point)> _served = [];
    private readonly ILogger _logger;
    private volatile SiteSettings _settings = new();

    /// <param name="authority">The id from which the first site derives its SIDs.</param>
    public SiteServer(GatewayOptions options, ClusterSecret secret, Guid authority, BackgroundLoops loops, ILoggerFactory loggers)
    {
        _logger = loggers.CreateLogger<SiteServer>();
        Users = new UserDirectory(_control, new UserSecrets(secret), loops.Time);
        options = options with { Exports = [], Smb = options.Smb with { Shares = [] }, SidAuthority = authority, KeepsHistory = false };

        // The id of the SMB server follows from the secret. With that of the first site, a client of both would take them for one server.
        var own = ClusterSecret.FromKey(secret.DeriveKey($"nasgate second site {Dns.GetHostName()}"));
        Files = new FileServer(options, own, Users, loops.Time, loggers) { Loops = loops, GroupNames = () => _settings.Groups };
    }

    public FileServer Files { get; }

    public UserDirectory Users { get; }

    /// <summary>The volumes that are served, with their states.</summary>
    public IEnumerable<(string Name, SiteVolume Volume, BackupPoint Point)> Served =>
        _served.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => (one.Key, one.Value.Volume, one.Value.Point));

    /// <summary>Closes the volumes that are gone, applies the settings, and tells clients of changes. It opens no volume.</summary>
    /// <exception cref="ControlPlaneException">The record of the domain cannot be read.</exception>
    public async Task UpdateAsync(SiteSettings settings, IReadOnlyDictionary<string, SiteVolume> volumes, CancellationToken stop)
    {
        foreach (var (name, (volume, store, point)) in _served.ToList())
        {
            // After a restore, a forced recovery or a revocation, the rows may not continue those in the caches of the file system.
            var isSame = ReferenceEquals(volumes.GetValueOrDefault(name), volume);
            var continues = store == volume.Served && RecoveryEra.StartOf(volume.Store.Epoch) == RecoveryEra.StartOf(point.Position.Epoch);
            if (isSame && continues) continue;
            if (!isSame) Files.Withdraw(name);
            await Files.CloseAsync(name, inGoodOrder: true);
            _served.Remove(name);
            if (!isSame) Log.VolumeClosed(_logger, name);
        }

        if (!ReferenceEquals(settings, _settings)) await ApplyAsync(settings, volumes, stop);
        foreach (var (name, (volume, store, before)) in _served.ToList())
        {
            var point = volume.Store.Point!;
            _served[name] = (volume, store, point);
            if (point.Position == before.Position) continue;
            await Files.Find(name)!.NoteCopyChangedAsync();
            Log.ServesPoint(_logger, name, point.Time);
        }
    }

    /// <summary>Does nothing if the volume is served.</summary>
    /// <exception cref="StartException">A port is in use.</exception>
    public async Task OpenAsync(string name, SiteVolume volume, CancellationToken stop)
    {
        if (_served.ContainsKey(name)) return;
        Files.Declare(name);
        await Files.OpenAsync(name, volume.Served, stop);
        _served[name] = (volume, volume.Served, volume.Store.Point!);
        Log.ServesPoint(_logger, name, volume.Store.Point!.Time);
    }

    public async ValueTask DisposeAsync()
    {
        await Files.DisposeAsync();
        _control.Dispose();
    }

    private async Task ApplyAsync(SiteSettings settings, IReadOnlyDictionary<string, SiteVolume> volumes, CancellationToken stop)
    {
        // Otherwise their clients would wait for another gateway.
        foreach (var absent in settings.Exports.Select(export => export.Volume).Except(volumes.Keys)) Files.Withdraw(absent);
        await SetAsync(UserDirectory.Key, settings.Users, stop);
        await Users.Known.ReadAsync(stop);
        await Files.SetStoppedAsync(settings.Stopped);
        await Files.ExportAsync(settings.Exports);
        await Files.ExportClaimsAsync(settings.Claims);
        await Files.ShareAsync(settings.Shares);

        // Its ids are in the ACLs of files, also after the cluster has left it.
        if (settings.Domain is { } domain) await SetAsync(DomainRecord.Key, domain, stop);
        await Users.Domain.ReadAsync(stop);
        _settings = settings;
    }

    private async Task SetAsync(string key, string json, CancellationToken stop)
    {
        if ((await _control.ReadAsync(key, stop))?.Json != json) await SharingRecords.SetAsync(_control, key, json, stop);
    }
}
