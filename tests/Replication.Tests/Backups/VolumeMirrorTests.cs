using Gateway.MemoryStores;
using Gateway.Replication.Backups;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Tests.Backups;

public sealed class VolumeMirrorTests
{
    private static readonly BackupOptions ShortChains = new() { ChainPointsMax = 2, Retention = new(3 * TimeSpan.SecondsPerDay) };

    private MemoryTarget _source = null!;
    private MemoryTarget _copy = null!;
    private BackedUpVolume _volume = null!;
    private VolumeBackup _copied = null!;
    private VolumeMirror _mirror = null!;

    [SetUp]
    public async Task StartAsync()
    {
        (_source, _copy) = (new MemoryTarget(), new MemoryTarget());
        _volume = await BackedUpVolume.StartAsync(_source, ShortChains);
        _copied = (await Backup.CreateAsync(_copy, BackedUpVolume.Key, TestContext.CurrentContext.Random.NextGuid(), default)).Of(BackedUpVolume.Id);
        Restart();
    }

    [TearDown]
    public async Task StopAsync() => await _volume.DisposeAsync();

    [Test]
    public async Task It_has_the_same_objects_and_an_idle_poll_is_one_request()
    {
        for (var points = 0; points < 5; points++)
        {
            await AddAsync();
            await _mirror.CopyAsync(default);
        }

        var (asked, own) = (_source.Requests, _copy.Requests);
        await _mirror.CopyAsync(default);
        Assert.That((_source.Requests - asked, _copy.Requests - own), Is.EqualTo((1, 0)));
        Assert.That(ListObjects(_copy), Is.EquivalentTo(ListObjects(_source)));
    }

    [Test]
    public async Task Whenever_the_copying_is_cut_off_each_point_of_the_mirror_has_all_its_content()
    {
        for (var points = 0; points < 4; points++) await AddAsync();
        for (var (answered, isDone) = (0, false); !isDone; answered++)
        {
            var last = _source.Requests + answered;
            _source.IsAway = request => request > last;
            Restart();
            var copying = _mirror.CopyAsync(default);
            await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            isDone = copying.IsCompletedSuccessfully;
            await CheckAllPointsAsync();
        }

        Assert.That(ListObjects(_copy), Is.EquivalentTo(ListObjects(_source)));
    }

    [Test]
    public async Task A_point_with_an_altered_pack_is_left_out_until_the_writer_has_sent_its_content_again()
    {
        var good = await AddAsync();
        var bad = await AddAsync();
        var name = _volume.Backup.NameOfPack(bad.Packs[^1].Id);
        _source.Flip(name, 20);
        await AddAsync();

        Assert.That((await Assert.ThrowsAsync<BackupException>(() => _mirror.CopyAsync(default)))!.Message, Does.Contain(name).And.Contain("backup verify"));
        Assert.That((await HeadAsync(), _copy.Objects.ContainsKey(name)), Is.EqualTo((good.Id, false)));

        _volume.Writer.NoteDamage([bad.Packs[^1].Id]);
        var repaired = await _volume.BackUpAsync();
        await _mirror.CopyAsync(default);
        Assert.That(await HeadAsync(), Is.EqualTo(repaired.Id));
        await CheckAllPointsAsync();
    }

    [Test]
    public async Task Chains_go_when_they_expire_and_not_when_the_source_loses_them()
    {
        var first = await AddAsync();
        for (var points = 0; points < 2; points++) await AddAsync();
        await FollowAsync();
        var before = _copy.Objects.Keys.ToList();
        _source.Remove(_volume.Backup.NameOfPoint(first.Id));
        foreach (var pack in first.Packs) _source.Remove(_volume.Backup.NameOfPack(pack.Id));

        _volume.Time.Advance(TimeSpan.FromDays(2));
        await AddAsync();
        await FollowAsync();
        Assert.That(_copy.Objects.Keys, Is.SupersetOf(before));

        _volume.Time.Advance(TimeSpan.FromDays(2));
        await AddAsync();
        await FollowAsync();
        Assert.That(_copy.Objects.Keys, Does.Not.Contain(_copied.NameOfPoint(first.Id)));
        await CheckAllPointsAsync();

        // The source still has some of the expired objects, as it has with locks.
        before = [.. _copy.Objects.Keys];
        Restart();
        await _mirror.CopyAsync(default);
        Assert.That(_copy.Objects.Keys, Is.EquivalentTo(before));
    }

    [Test]
    public async Task It_goes_on_after_all_its_chains_have_expired_at_the_source()
    {
        var first = await AddAsync();
        await FollowAsync();
        for (var points = 0; points < 6; points++)
        {
            _volume.Time.Advance(TimeSpan.FromDays(2));
            await AddAsync();
        }

        await (await _volume.Writer.TakeInventoryAsync(default))!.CleanAsync(renewsLocks: false, default);
        Assert.That(_source.Objects.Keys, Does.Not.Contain(_copied.NameOfPoint(first.Id)));
        await FollowAsync();
        Assert.That(await HeadAsync(), Is.EqualTo(_volume.Writer.Tip!.Id));
        Assert.That(ListObjects(_copy), Is.EquivalentTo(ListObjects(_source)));
    }

    [Test]
    public async Task What_the_mirror_has_lost_is_copied_again()
    {
        var (first, second) = (await AddAsync(), await AddAsync());
        await FollowAsync();
        _copy.Remove(_copied.NameOfPoint(first.Id));
        _copy.Remove(_copied.NameOfPack(second.Packs[^1].Id));

        Restart();
        await FollowAsync();
        Assert.That(ListObjects(_copy), Is.EquivalentTo(ListObjects(_source)));
    }

    [Test]
    public async Task It_leaves_a_mirror_alone_that_a_restored_site_has_taken_over()
    {
        await AddAsync();
        await FollowAsync();
        await _copied.ClaimAsync(new WriterId(2, 1, 1, 1), default);
        var before = _copy.Objects.Keys.ToList();
        await AddAsync();

        Assert.That((await Assert.ThrowsAsync<BackupException>(() => _mirror.CopyAsync(default)))!.Fault, Is.EqualTo(BackupFault.Superseded));
        await _mirror.TidyAsync(default);
        Assert.That(_copy.Objects.Keys, Is.EquivalentTo(before));
    }

    private static IEnumerable<string> ListObjects(MemoryTarget target) =>
        target.Objects.Where(one => one.Key.Contains('/') && one.Value.Length > 0).Select(one => $"{one.Key} {Crc32C.Compute(one.Value)}");

    private void Restart() => _mirror = new VolumeMirror(_volume.Backup, _copied, _volume.Time);

    private async Task FollowAsync()
    {
        await _mirror.CopyAsync(default);
        await _mirror.TidyAsync(default);
    }

    private async Task<BackupPoint> AddAsync()
    {
        await _volume.WriteAsync($"{_volume.Files.Count}", 1000);
        return await _volume.BackUpAsync();
    }

    private async Task<ObjectId> HeadAsync() => (await PointSearch.OpenAsync(_copied, null, default))!.Head.Id;

    private async Task CheckAllPointsAsync()
    {
        if (await PointSearch.OpenAsync(_copied, null, default) is not { } search) return;
        await foreach (var (id, _) in _copied.ListPointsAsync(null, default))
        {
            var point = await search.ReadAsync(id, default);
            using var catalog = new MemoryRowStore();
            using var rows = new MemoryRowStore();
            await using var slices = await point.OpenSlicesAsync(catalog, () => throw new AssertionException($"{id} lacks a pack."), default);
            await point.RebuildAsync(slices, rows, default);
            foreach (var (slice, content) in _volume.Files.Values.Where(file => slices.Has(file.Slice)))
                Assert.That(await slices.ReadAsync(slice, isBulk: false, default), Is.EqualTo(content));
            Assert.That((slices.Problem, point.CountUnlistedBytes(slices, rows)), Is.EqualTo(((string?)null, 0L)));
        }
    }
}
