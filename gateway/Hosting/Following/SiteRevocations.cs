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

    private readonly List<(string Name, SiteVolume Volume, RevokedLists Lists)> _lists = [];
    private readonly List<string> _narrowed = [];
    private List<string> _revoked = [];
    private LaterRecords _later = LaterRecords.None;

    /// <summary>Those of the start. Later ones are not kept.</summary>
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
            await lists.ReadAsync(volume.Search.Backup, volume.Store.Point!.Chain.Last, volume.Store.OpenSnapshot, Scratch, stop);
            _lists.Add((name, volume, lists));
            await NarrowAsync(volume, lists, stop);
        }
    }

    /// <summary>Looks for later points. True if <see cref="Restrict"/> may give another result now. Failures are logged.</summary>
    /// <param name="mayList">Also looks for other volumes, in case no volume that is served has the latest records.</param>
    public async Task<bool> FollowAsync(bool mayList, CancellationToken stop)
    {
        if (!NarrowsLists) return false;

        foreach (var volume in _latest.All) await _latest.FollowAsync(volume, stop);
        await _latest.AddNewAsync(
            served.All.Select(volume => volume.Id), mayList && options.Choice.Volume is null,
            volume => volume.HasPointAfterAsync(AppliedIn(volume.Volume), stop), stop);
        await _latest.DropDeletedAsync();
        foreach (var (name, volume, lists) in _lists)
            await problems.TryAsync($"read who has lost access to volume {name}", () => FollowListsAsync(volume, lists, stop));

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

    private ObjectId? AppliedIn(Guid volume) => _applied.TryGetValue(volume, out var point) ? point : null;

    private async Task FollowListsAsync(SiteVolume volume, RevokedLists lists, CancellationToken stop)
    {
        var latest = _latest.All.FirstOrDefault(other => other.Id == volume.Id)?.Store;
        if (latest?.Point?.Chain.Last is not { } point || point <= AppliedIn(volume.Id)) return;

        using (var earlier = volume.Store.OpenSnapshot())
        using (var later = latest.OpenSnapshot())
        {
            lists.Read(earlier, later, point.Writer.Turn);
        }

        await NarrowAsync(volume, lists, stop);
        _applied[volume.Id] = point;
        _narrowed.Clear();
    }
}
