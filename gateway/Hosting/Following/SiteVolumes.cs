using Gateway.Cluster.Backups;
using Gateway.Cluster.Recovery;
using Gateway.Replication.Backups;
using Gateway.Replication.Links;

namespace Gateway.Hosting.Following;

/// <summary>
/// The volumes of a backup that a second site follows. The newest records in them say which exist, and under which names. One caller at a
/// time.
/// </summary>
/// <param name="directory">For their rows.</param>
internal sealed class SiteVolumes(Backup backup, ClusterSecret secret, SecondSiteOptions options, string directory, SiteProblems problems)
    : IAsyncDisposable
{
    private readonly Dictionary<Guid, SiteVolume> _volumes = [];

    /// <summary>A backup keeps the folder of a deleted volume.</summary>
    private readonly HashSet<Guid> _deleted = [];

    private readonly RecordsSeal _seal = new(secret);

    public IEnumerable<SiteVolume> All => _volumes.Values;

    /// <summary>Null if no volume has any. A site that has taken the backup over may have another clock, so the turn comes first.</summary>
    public SavedRecords? Records =>
        All.Where(one => one.Records is not null).MaxBy(one => (one.Store.Point!.Chain.Last.Writer.Turn, one.Records!.SavedAt))?.Records;

    /// <summary>That of the last writer of the backup.</summary>
    public uint Turn => All.Max(one => one.Store.Point?.Chain.Last.Writer.Turn) ?? 0;

    /// <summary>The volumes that the records name, and those that are followed.</summary>
    public IEnumerable<Guid> Existing => (Records?.Values.Volumes.Values.Select(record => record.VolumeId) ?? []).Union(_volumes.Keys);

    /// <summary>Those with a point, by name. One that the records do not name is left out: nothing says who may use it.</summary>
    public Dictionary<string, SiteVolume> ListNamed()
    {
        var values = Records?.Values ?? ControlValues.None;
        return All.Where(one => one.Store.Point is not null && values.NameOf(one.Id) is not null)
            .ToDictionary(one => values.NameOf(one.Id)!);
    }

    /// <summary>Loads a volume, unless it was deleted. Failures are logged, and it is tried again with each poll.</summary>
    public async Task AddAsync(PointSearch search, CancellationToken stop)
    {
        var (id, process) = (search.Backup.Volume, options.Gateway.Process);
        if (IsDeleted(id, search.Head))
        {
            Forget(id);
            return;
        }

        var store = new FollowedVolume(
            search, options.Choice.MayBePartial, DirectoryOf(id), () => options.Gateway.Memory.CachedBytes(_volumes.Count), process.Time)
        {
            ReadFailed = error => problems.Note($"read content of volume {search.Head.Volume}", error),
        };
        await FollowAsync(_volumes[id] = new SiteVolume(search, store), stop);
    }

    /// <summary>Failures are logged.</summary>
    public async Task FollowAsync(SiteVolume volume, CancellationToken stop)
    {
        var name = volume.Search.Head.Volume;
        await problems.TryAsync($"follow volume {name}", () => volume.Store.FollowAsync(stop));
        await problems.TryAsync($"read the records in volume {name}", () =>
        {
            volume.ReadRecords(_seal);
            return Task.CompletedTask;
        });
    }

    /// <summary>Adds the volumes that the records name, which costs no request if there are none. Failures are logged.</summary>
    /// <param name="lists">Also looks for other folders, in case no volume that is followed has the latest records.</param>
    public Task AddNewAsync(bool lists, CancellationToken stop) =>
        AddNewAsync(Existing, lists, _ => Task.FromResult(options.Choice is { At: null, Volume: null }), stop);

    /// <summary>The same for these volumes, as far as they are wanted.</summary>
    public Task AddNewAsync(IEnumerable<Guid> known, bool lists, Func<VolumeBackup, Task<bool>> isWanted, CancellationToken stop) =>
        problems.TryAsync("look for new volumes", async () =>
        {
            var listed = lists ? (await backup.ListVolumesAsync(stop)).Select(one => one.Volume).Except(_deleted) : [];
            foreach (var volume in known.Union(listed).Except(_volumes.Keys).Select(backup.Of).ToList())
            {
                await problems.TryAsync($"follow volume {volume.Volume:D}", async () =>
                {
                    if (await isWanted(volume) && await PointSearch.OpenAsync(volume, null, stop) is { } search)
                        await AddAsync(search, stop);
                });
            }
        });

    /// <summary>Call when only the volumes of <see cref="ListNamed"/> are served.</summary>
    public async Task DropDeletedAsync()
    {
        foreach (var volume in All.Where(one => IsDeleted(one.Id, one.Store.Point ?? one.Search.Head)).ToList())
        {
            _volumes.Remove(volume.Id);
            await volume.Store.DisposeAsync();
            Forget(volume.Id);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var volume in All) await volume.Store.DisposeAsync();
    }

    private string DirectoryOf(Guid volume) => Path.Join(directory, $"{volume:D}");

    private bool IsDeleted(Guid volume, BackupPoint last) => Records?.ShowsDeletion(volume, last.Time) == true;

    private void Forget(Guid volume)
    {
        _deleted.Add(volume);
        CatalogFiles.Delete(DirectoryOf(volume));
    }
}
