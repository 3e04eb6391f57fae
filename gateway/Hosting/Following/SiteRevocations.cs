using Gateway.Cluster.Backups;
using Gateway.Cluster.Recovery;
using Gateway.FileSystem.Security;
using Gateway.Replication.Backups;
using Gateway.Replication.Links;

namespace Gateway.Hosting.Following;

/// <summary>
/// Keeps those out of a site at an earlier state who have lost their access since, also while it runs. One caller at a time.
/// </summary>
/// <remarks>The rows of a later point are kept only if the first site goes on, so they cost nothing after a disaster.</remarks>
internal sealed class SiteRevocations(
    Backup backup, ClusterSecret secret, SecondSiteOptions options, SiteVolumes served, SiteProblems problems) : IAsyncDisposable
{
    private readonly SiteVolumes _latest =
        new(backup, secret, options with { Choice = new PointChoice(MayBePartial: true) }, FollowedIn(options), problems);

    /// <summary>By volume: the latest point whose revocations apply. An earlier one would give access back.</summary>
    private readonly Dictionary<Guid, ObjectId> _applied = [];

    private readonly List<string> _narrowed = [];
    private List<string> _revoked = [];
    private LaterRecords _later = LaterRecords.None;

    public IEnumerable<string> Warnings => _revoked.Concat(_narrowed);

    private bool NarrowsLists => options.Choice is { KeepsOldAccess: false, At: not null };

    private string Scratch => Path.Join(options.CacheDirectory, "latest");

    /// <summary>Reads who has lost access until now.</summary>
    /// <exception cref="BackupException">The target does not answer.</exception>
    public async Task ReadAsync(SidMap sids, CancellationToken stop)
    {
        if (options.Choice is { KeepsOldAccess: true } or { At: null, Volume: null }) return;

        var points = served.All.Select(volume => volume.Store.Point).OfType<BackupPoint>();
        _later = await LaterRecords.ReadAsync(backup, secret, points, Scratch, stop);
        if (!NarrowsLists) return;

        foreach (var search in _later.Latest) _applied[search.Backup.Volume] = search.Head.Chain.Last;
        foreach (var (name, volume) in served.ListNamed())
        {
            var lists = new RevokedLists(name, sids, options.Choice.Time, _narrowed);
            await lists.ReadAsync(volume.Search.Backup, volume.Store.Point!.Chain.Last, Scratch, stop);
            await NarrowAsync(volume, lists, stop);
        }
    }

    /// <summary>Looks for later points. True if <see cref="Restrict"/> may give another result now. Failures are logged.</summary>
    public async Task<bool> FollowAsync(SidMap sids, CancellationToken stop)
    {
        if (!NarrowsLists) return false;

        foreach (var volume in _latest.All) await _latest.FollowAsync(volume, stop);
        await problems.TryAsync("look for later points", () => AddChangedAsync(stop));
        await _latest.DropDeletedAsync();
        foreach (var (name, volume) in served.ListNamed())
            await problems.TryAsync($"read who has lost access to volume {name}", () => FollowListsAsync(name, volume, sids, stop));

        return _latest.Records is { } records && _later.TryAdvance(records, _latest.Turn);
    }

    /// <summary>The records of the state that is served, without the access that has ended since.</summary>
    public SavedRecords Restrict(SavedRecords records)
    {
        (records, _revoked) = _later.Restrict(records, served.Turn, options.Choice.Time.GetUtcNow());
        return records;
    }

    public async ValueTask DisposeAsync()
    {
        await _latest.DisposeAsync();
        CatalogFiles.Delete(FollowedIn(options));
    }

    private static string FollowedIn(SecondSiteOptions options) => Path.Join(options.CacheDirectory, "later");

    private static async Task NarrowAsync(SiteVolume volume, RevokedLists lists, CancellationToken stop)
    {
        // Another store makes all clients connect again.
        if (!lists.IsEmpty && await lists.OverlayAsync(volume.Store, stop) is var narrowed && !narrowed.NarrowsLike(volume.Served))
            volume.Served = narrowed;
    }

    private bool IsNew(Guid volume, BackupPoint point) => !_applied.TryGetValue(volume, out var applied) || point.Chain.Last > applied;

    private async Task AddChangedAsync(CancellationToken stop)
    {
        var wanted = options.Choice.Volume is null
            ? (await backup.ListVolumesAsync(stop)).Select(volume => volume.Volume)
            : served.All.Select(volume => volume.Id);
        foreach (var id in wanted.Except(_latest.All.Select(volume => volume.Id)).ToList())
        {
            await problems.TryAsync($"look for later points of volume {id:D}", async () =>
            {
                if (await PointSearch.OpenAsync(backup.Of(id), null, stop) is { } search && IsNew(id, search.Head))
                    await _latest.AddAsync(search, stop);
            });
        }
    }

    private async Task FollowListsAsync(string name, SiteVolume volume, SidMap sids, CancellationToken stop)
    {
        var latest = _latest.All.FirstOrDefault(other => other.Id == volume.Id)?.Store;
        if (latest?.Point is not { } point || !IsNew(volume.Id, point)) return;

        var lists = new RevokedLists(name, sids, options.Choice.Time, warnings: []);
        using (var rows = latest.OpenSnapshot()) lists.Read(rows);
        await NarrowAsync(volume, lists, stop);
        _applied[volume.Id] = point.Chain.Last;
    }
}
