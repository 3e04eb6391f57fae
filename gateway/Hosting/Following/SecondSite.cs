using System.Runtime.ExceptionServices;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Recovery;
using Gateway.FileSystem.Security;
using Gateway.Replication.Backups;
using Gateway.Replication.Links;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Following;

/// <summary>Serves a backup read-only, and follows it. One loop does all that changes something: mirror, rows, and then access.</summary>
internal sealed class SecondSite : IAsyncDisposable
{
    /// <summary>The records name new volumes. So the folders of the backup, which cost a request each, are listed only so often.</summary>
    private const int PollsPerListing = 10;

    private readonly SecondSiteOptions _options;
    private readonly SiteMirror? _mirror;
    private readonly SiteProblems _problems;
    private readonly SiteVolumes _volumes;
    private readonly SiteRevocations _revocations;
    private readonly BackgroundLoop _loop;
    private (SavedRecords? Records, SiteSettings Settings) _access = (null, new SiteSettings());
    private SiteServer? _server;
    private long _polls;

    private SecondSite(
        SecondSiteOptions options, Backup backup, SiteMirror? mirror, ClusterSecret secret, BackgroundLoops loops, ILogger logger)
    {
        (_options, _mirror, Secret) = (options, mirror, secret);
        _problems = new SiteProblems(backup.Target.Location, "reads of content wait, and the volumes do not follow", logger);
        _volumes = new SiteVolumes(backup, secret, options, options.CacheDirectory, _problems);
        _revocations = new SiteRevocations(backup, secret, options, _volumes, _problems);
        _loop = new BackgroundLoop("follow the backup", loops, logger) { Retries = false };
    }

    /// <summary>Of the cluster that was backed up.</summary>
    public ClusterSecret Secret { get; }

    public SiteServer Server => _server!;

    /// <summary>Brings the mirror up to date, and loads the volumes. No port is open yet.</summary>
    /// <exception cref="BackupException">No volume can be served.</exception>
    public static async Task<SecondSite> LoadAsync(
        SecondSiteOptions options, BackgroundLoops loops, ILoggerFactory loggers, CancellationToken stop)
    {
        var logger = loggers.CreateLogger<SecondSite>();
        var mirror = options.Mirror is null ? null : await SiteMirror.OpenAsync(options, logger, stop);
        if (mirror is not null) await mirror.CopyAsync([], lists: true, stop);
        if (mirror?.Mismatch is { } mismatch) throw mismatch;
        var backup = mirror?.Copy ?? await (options.Choice.At is null
            ? Backup.OpenWithAnyAccessAsync(options.Source, options.Key, stop)
            : Backup.OpenAsync(options.Source, options.Key, stop));
        var searches = await options.Choice.ListAsync(backup, stop);
        var site = new SecondSite(options, backup, mirror, ClusterSecret.FromKey(searches[0].Head.Secret), loops, logger);
        try
        {
            foreach (var search in searches) await site._volumes.AddAsync(search, stop);
            site.RequireVolume(searches[0]);
            var authority = SiteSettings.Read(site._volumes.Records!, site.Secret).Authority ?? site.Secret.Cluster;
            await site._revocations.ReadAsync(new SidMap(authority), stop);
            site._server = new SiteServer(options.Gateway, site.Secret, authority, loops, loggers);
            return site;
        }
        catch
        {
            await site.DisposeAsync();
            throw;
        }
    }

    /// <summary>Opens the ports.</summary>
    /// <exception cref="StartException">A port is in use.</exception>
    public async Task ServeAsync(CancellationToken stop)
    {
        var named = _volumes.ListNamed();
        await Server.UpdateAsync(ReadSettings(), named, stop);
        foreach (var (name, volume) in named) await Server.OpenAsync(name, volume, stop);
    }

    /// <summary>What a user must know about the volumes. Not to be called after <see cref="Follow"/>.</summary>
    public IEnumerable<string> ListWarnings()
    {
        var served = Server.Served.Select(one => one.Volume.Id).ToHashSet();
        foreach (var volume in _volumes.All)
        {
            var name = volume.Search.Head.Volume;
            IEnumerable<string> warnings = volume.Store.Point is not { } point ? [$"Volume {name} has no point that can be served."]
                : served.Contains(volume.Id) ? PointChoice.WarnOf(volume.Search, point)
                : [$"The exports and shares of volume {name} are unknown, so it has none."];
            foreach (var warning in warnings) yield return warning;
        }

        foreach (var warning in _revocations.Warnings) yield return warning;
    }

    public void Follow() => _loop.Start(_options.Period, StepAsync);

    public async ValueTask DisposeAsync()
    {
        await _loop.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
        await _revocations.DisposeAsync();
        await _volumes.DisposeAsync();
    }

    private void RequireVolume(PointSearch first)
    {
        if (_volumes.ListNamed().Count > 0) return;
        if (_problems.First is { } problem) ExceptionDispatchInfo.Throw(problem);
        throw _volumes.All.Any(volume => volume.Store.Point is not null)
            ? new BackupException(BackupFault.NotFound, "the exports and shares of this state are unknown, so nobody could use it")
            : _options.Choice.Explain(first);
    }

    private async Task StepAsync(CancellationToken stop)
    {
        // The start has just polled.
        if (_polls++ > 0) await PollAsync(stop);
        foreach (var volume in _volumes.All)
            await _problems.TryAsync($"load the history of volume {volume.Search.Head.Volume}", () => volume.Store.LoadHistoryAsync(stop));
        if (_mirror is not null) await _mirror.TidyAsync(stop);
        _problems.EndPoll();
    }

    private async Task PollAsync(CancellationToken stop)
    {
        // A site at a fixed time gets no new volumes, so it lists them only to learn that the target is back.
        var isTimeToList = _polls % PollsPerListing == 0;
        var lists = _options.Choice.At is null ? isTimeToList : _problems.IsAway;
        if (_mirror is not null) await _mirror.CopyAsync(_volumes.Existing, lists, stop);

        // A revoked access does not wait for the other volumes.
        foreach (var volume in _volumes.All.ToList())
        {
            await _volumes.FollowAsync(volume, stop);
            await UpdateServerAsync(stop);
        }

        await _volumes.AddNewAsync(lists, stop);
        if (await _revocations.FollowAsync(isTimeToList, stop)) _access.Records = null;
        await UpdateServerAsync(stop);
        await _volumes.DropDeletedAsync();
    }

    private async Task UpdateServerAsync(CancellationToken stop)
    {
        var named = _volumes.ListNamed();
        await Server.UpdateAsync(ReadSettings(), named, stop);
        foreach (var (name, volume) in named) await _problems.TryAsync($"serve volume {name}", () => Server.OpenAsync(name, volume, stop));
    }

    // Records that cannot be read may have taken somebody's access away, so the earlier ones do not stay.
    private SiteSettings ReadSettings()
    {
        var records = _volumes.Records;
        if (ReferenceEquals(records, _access.Records)) return _access.Settings;
        _access = (records, new SiteSettings());
        try
        {
            if (records is not null) _access.Settings = SiteSettings.Read(_revocations.Restrict(records), Secret);
        }
        catch (StartException error)
        {
            _problems.Note("read who may use the volumes, so nobody is admitted", error);
        }

        return _access.Settings;
    }
}
