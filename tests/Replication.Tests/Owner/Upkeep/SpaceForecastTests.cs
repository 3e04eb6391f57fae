using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Owner.Spreading;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>The space that clients see between a deletion and the reports of the nodes. Sizes are in slices.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SpaceForecastTests
{
    private const long Slice = SliceLimits.BytesMax;

    private readonly ManualTime _time = new();
    private Volume _volume = null!;
    private PatientStore _store = null!;
    private HistoryUpkeep _upkeep = null!;
    private long _writtenBytes;

    private (double Used, double Available) Shown => InSlices(_store.ShownSpace);

    [SetUp]
    public async Task StartAsync()
    {
        _volume = await Volume.StartAsync(time: _time);
        var forecast = new SpaceForecast(_volume.Slices, _volume.Store.Released, () => _writtenBytes, _time);
        _store = new PatientStore(_volume.Store, _time) { Forecast = forecast };
        _upkeep = new HistoryUpkeep(_volume.Rows, _volume.Store, _volume.Slices, _time, new TestLog()) { Writers = _store };
        Report(used: 10, available: 10);
        await PassAsync(1);
    }

    [TearDown]
    public async Task StopAsync() => await _volume.DisposeAsync();

    [Test]
    public async Task A_deletion_shows_at_once_and_stays_while_the_nodes_catch_up([Values] bool hasHistory)
    {
        if (hasHistory) await KeepAsync(3600);
        await DeleteAsync(await PutAsync());
        Assert.That(Shown, Is.EqualTo((10, 10)));
        await PassAsync(2);
        Assert.That(Shown, Is.EqualTo((10, 10)), "It counts once.");

        await KeepAsync(null);
        Assert.That(_volume.Slices.Stored, Is.Empty);
        foreach (var (used, available) in new[] { (11, 9), (10, 9), (10, 10) })
        {
            Report(used, available);
            Assert.That(Shown, Is.EqualTo((10, 10)));
            await PassAsync(3);
        }

        Report(used: 10, available: 5);
        Assert.That(Shown, Is.EqualTo((10, 5)), "What has come back hides no other user of the disks.");
    }

    [Test]
    public async Task A_recorder_that_never_pauses_sees_a_steady_figure()
    {
        const int lagSeconds = 7;
        for (var second = 1; second <= 25; second++)
        {
            await DeleteAsync(await PutAsync());
            var unreported = Math.Min(second, lagSeconds);
            Report(10 + unreported, 10 - unreported);
            await PassAsync(1);
            Assert.That(Shown, Is.EqualTo((10, 10)), $"second {second}");
        }
    }

    [Test]
    public async Task Space_counts_for_as_long_as_the_nodes_make_progress()
    {
        for (var count = 0; count < 8; count++) await DeleteAsync(await PutAsync());
        for (var available = 2; available <= 9; available++)
        {
            Report(used: 10, available);
            await PassAsync(4);
            Assert.That(Shown, Is.EqualTo((10, 10)));
        }

        await PassAsync(4);
        Assert.That(Shown, Is.EqualTo((10, 9)));
    }

    [Test]
    public async Task What_a_snapshot_holds_is_not_free_until_that_is_removed()
    {
        await KeepAsync(3600);
        await DeleteAsync(await PutAsync());
        var held = await PutAsync();
        await _store.ExecuteAsync(new CreateSnapshot("kept", 0));
        await DeleteAsync(held);
        await DeleteAsync(await PutAsync());
        Assert.That(Shown, Is.EqualTo((11, 9)));

        await _store.ExecuteAsync(new DeleteSnapshot("kept"));
        await PassAsync(1);
        Assert.That(Shown, Is.EqualTo((10, 10)));

        await _store.ExecuteAsync(new TestCluster.ReferTo(held));
        Assert.That(Shown, Is.EqualTo((11, 9)), "A restore takes it back.");
    }

    [Test]
    public async Task Writers_wait_for_the_space_that_was_shown_and_get_only_what_comes([Values] bool comes)
    {
        Report(used: 10, available: 1);
        await PassAsync(1);
        await DeleteAsync(await PutAsync());
        Assert.That(await _store.FindSpaceAsync(2 * Slice), Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That(await _store.HasSpaceAsync(2 * Slice), Is.False);

        var space = _store.FindSpaceAsync(Slice).AsTask();
        var written = _store.WriteSliceAsync(new byte[5000]).AsTask();
        var fits = _store.HasSpaceAsync(Slice).AsTask();
        Assert.That(new[] { space, written, fits, _store.Wanted }.Select(task => task.IsCompleted), Is.All.False);

        if (comes) Report(used: 10, available: 1);
        await PassAsync(30);
        await EndAsync(Task.WhenAll(space, written, fits));
        var expected = comes ? StoreOutcome.Ok : StoreOutcome.NoSpace;
        Assert.That((await space, (await written).Outcome, await fits), Is.EqualTo((expected, expected, comes)));
        Assert.That(Shown.Available, Is.EqualTo(comes ? 1 : 0));
    }

    [Test]
    public async Task A_change_of_rows_waits_too()
    {
        Report(used: 10, available: 1);
        await PassAsync(1);
        await DeleteAsync(await PutAsync());
        var change = _store.ExecuteAsync(new TestCluster.PutRow("a", [1])).AsTask();

        // The sequencer would have refused it before this one.
        await _store.ExecuteAsync(new DeleteSnapshot("none"));
        Report(used: 10, available: 1);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(await change, Is.EqualTo(StoreOutcome.Ok));
    }

    // New content is written as two copies, and coded content takes 1.5 times its size.
    [TestCase("2", 1.0)]
    [TestCase("2+1", 0.75)]
    public async Task A_spread_volume_shows_what_will_fit_as_copies(string protection, double share)
    {
        const long capacity = 64 << 20;
        await using var volume = await SpreadVolume.StartAsync(3, capacity);
        await volume.GrowAsync(3);
        await volume.ProtectAsync(protection);
        await volume.WriteAsync(6);
        await volume.SettleAsync(protection);
        await volume.UntilNothingIsWastedAsync();
        var store = volume.Host.Store;

        // The used space is the same before and after the coding, so it does not tell that the space of the copies is back.
        await volume.UntilAsync(
            () => Math.Abs((3 * capacity - volume.StoredBytes) / 2 - store.Space.AvailableBytes) < 20_000
                && Math.Abs(store.ShownSpace.TotalBytes - store.Space.AvailableBytes - volume.ContentBytes) < 20_000,
            "all is reported");

        var (before, content) = (store.ShownSpace.AvailableBytes, volume.ContentBytes);
        await volume.FreeAsync(3);
        Assert.That(store.ShownSpace.AvailableBytes - before, Is.EqualTo(share * (content - volume.ContentBytes)).Within(5).Percent);
    }

    [Test]
    public async Task The_status_counts_the_history_as_available()
    {
        const long capacity = 64 << 20;
        await using var volume = await SpreadVolume.StartAsync(3, capacity);
        await volume.Host.Store.ExecuteAsync(new SetHistory(3600, RowKinds.None));
        await volume.WriteAsync(2);
        var content = volume.ContentBytes;
        await volume.FreeAsync(2);
        await TestCluster.UntilAsync(
            () => volume.Host.Status is var status && status.ReclaimableBytes == content && capacity - status.Space.AvailableBytes is >= 0 and < 50_000,
            "only the next checkpoint takes space");
    }

    private static (double Used, double Available) InSlices(StoreSpace space) =>
        ((double)(space.TotalBytes - space.AvailableBytes) / Slice, (double)space.AvailableBytes / Slice);

    private void Report(long used, long available) =>
        _volume.Slices.Space = new StoreSpace((used + available) * Slice, available * Slice, available * Slice);

    private async Task KeepAsync(uint? windowSeconds)
    {
        await _store.ExecuteAsync(new SetHistory(windowSeconds, RowKinds.None));
        await PassAsync(1);
    }

    private async Task<SliceRef> PutAsync()
    {
        var slice = (await _store.WriteSliceAsync(new byte[Slice])).Slice;
        Assert.That(await _store.ExecuteAsync(new TestCluster.ReferTo(slice)), Is.EqualTo(StoreOutcome.Ok));
        var (total, _, available) = _volume.Slices.Space;
        _volume.Slices.Space = new StoreSpace(total, available - Slice, available - Slice);
        _writtenBytes += Slice;
        return slice;
    }

    private async Task DeleteAsync(SliceRef slice) =>
        Assert.That(await _store.ExecuteAsync(new TestCluster.Free(slice)), Is.EqualTo(StoreOutcome.Ok));

    private async Task PassAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await _upkeep.LookAsync(default);
        }
    }

    private async Task EndAsync(Task waiting)
    {
        while (!waiting.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }
    }
}
