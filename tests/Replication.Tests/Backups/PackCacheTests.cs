using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

public sealed class PackCacheTests
{
    private const int Frames = 300;

    private MemoryTarget _target = null!;
    private PackCache _cache = null!;
    private List<FramePlace> _places = [];
    private string _name = "";
    private int _bytes;

    [SetUp]
    public async Task WritePack()
    {
        var backup = new VolumeBackup(_target = new MemoryTarget(), BackedUpVolume.Key, BackedUpVolume.Id);
        using var packs = new PackWriter(backup, default, new BackupOptions());
        _places = [];
        for (var frame = 0; frame < Frames; frame++) _places.Add(await packs.AddAsync(BitConverter.GetBytes(frame), default));
        var pack = (await packs.FlushAsync(default)).Single();
        (_cache, _name, _bytes) = (new PackCache(backup), backup.NameOfPack(pack.Id), pack.Bytes);
    }

    [Test]
    public async Task Readers_of_a_whole_pack_share_one_request()
    {
        var all = await Task.WhenAll(_places.Select(place => Task.Run(() => _cache.ReadAsync(place, _bytes, isWhole: true, default))));
        Assert.That(all.Select(content => BitConverter.ToInt32(content)), Is.EqualTo(Enumerable.Range(0, Frames)));
        Assert.That(_target.Reads, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_frame_is_read_alone_and_once()
    {
        for (var round = 0; round < 3; round++) await _cache.ReadAsync(_places[5], _bytes, isWhole: false, default);
        Assert.That(_target.Reads.Single().Bytes, Is.EqualTo(_places[5].Length));
    }

    [Test]
    public async Task After_eight_small_frames_the_whole_pack_is_read()
    {
        Assert.That(await CountIntactAsync(isWhole: false), Is.EqualTo(Frames));
        Assert.That((_target.Reads.Count, _target.Reads.Last().Bytes), Is.EqualTo((9, _bytes)));
    }

    [Test]
    public async Task A_pack_that_was_read_ahead_costs_no_further_request()
    {
        _cache.ReadAhead(new ObjectSize(_places[0].Pack, _bytes), default);
        Assert.That((await CountIntactAsync(isWhole: false), _target.Reads.Count), Is.EqualTo((Frames, 1)));
    }

    [Test]
    public async Task Without_the_size_of_the_pack_the_oldest_frames_are_dropped()
    {
        _bytes = 0;
        await CountIntactAsync(isWhole: true);
        await _cache.ReadAsync(_places[^1], 0, isWhole: true, default);
        await _cache.ReadAsync(_places[0], 0, isWhole: true, default);
        Assert.That(_target.Reads, Has.Count.EqualTo(Frames + 1));
    }

    [Test]
    public async Task A_cut_pack_is_not_fetched_again_for_each_frame_and_may_be_put_back()
    {
        var whole = _target.Objects[_name];
        _target.Objects[_name] = whole[.._places[100].Offset];
        Assert.That(await CountIntactAsync(isWhole: true), Is.EqualTo(100));
        Assert.That(_target.Reads.Sum(read => read.Bytes), Is.AtMost(_bytes));
        _target.Objects[_name] = whole;
        Assert.That(await CountIntactAsync(isWhole: true), Is.EqualTo(Frames));
    }

    [Test]
    public async Task A_failed_request_is_not_remembered()
    {
        _target.IsAway = _ => true;
        await SampleBackup.FailureOf(CountIntactAsync(isWhole: true));
        _target.IsAway = _ => false;
        Assert.That((await CountIntactAsync(isWhole: true), _target.Reads.Count), Is.EqualTo((Frames, 1)));
    }

    private async Task<int> CountIntactAsync(bool isWhole)
    {
        var intact = 0;
        foreach (var place in _places) intact += await _cache.ReadAsync(place, _bytes, isWhole, default) is null ? 0 : 1;
        return intact;
    }
}
