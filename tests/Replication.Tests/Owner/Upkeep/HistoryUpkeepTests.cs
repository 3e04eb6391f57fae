using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Tests.Store.History;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>When the history gives its space back, and how much of it.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class HistoryUpkeepTests
{
    private const int SliceBytes = SliceLimits.BytesMax;
    private const long TotalBytes = 20L * SliceBytes;
    private const uint Week = 7 * 86_400;

    private readonly ManualTime _time = new();
    private readonly RecordedHistory _history = new();
    private Volume _volume = null!;
    private Nodes _nodes = null!;
    private PatientStore _writers = null!;
    private HistoryUpkeep _upkeep = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _volume = await Volume.StartAsync(time: _time);
        _writers = new PatientStore(_volume.Store, _time);
        _upkeep = new HistoryUpkeep(_volume.Rows, _volume.Store, _nodes = new Nodes(_volume.Slices), _time, new TestLog()) { Writers = _writers };
        SetAvailable(TotalBytes / 2);
        await KeepAsync(Week);
        await LookAsync();
    }

    [TearDown]
    public async Task StopAsync() => await _volume.DisposeAsync();

    [Test]
    public async Task A_writer_gets_the_room_of_a_deleted_file_after_any_quiet_time([Values(0, 60, 43_200, 500_000)] int quietSeconds)
    {
        var slice = await PutAsync();
        _time.Advance(TimeSpan.FromSeconds(quietSeconds));
        await _history.DeleteAsync(_volume, slice);
        SetAvailable(0);

        var space = _writers.FindSpaceAsync(SliceBytes).AsTask();
        await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.Empty);
        Assert.That(space.IsCompleted, Is.False, "The nodes have not reported the room yet.");

        SetAvailable(SliceBytes);
        Assert.That(await EndAsync(space), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task A_change_waits_for_room_if_the_nodes_become_full_while_it_is_queued()
    {
        // A clock of its own, so that the store does not give the change up meanwhile.
        var time = new ManualTime();
        var writers = new PatientStore(_volume.Store, time);
        writers.Tell(isKept: true, canGive: true, SliceBytes);
        SetAvailable(1);
        var queued = new TaskCompletionSource<Task<StoreOutcome>>(TaskCreationOptions.RunContinuationsAsynchronously);
        await _volume.Execute(_ =>
        {
            queued.SetResult(writers.ExecuteAsync(new Change(context => context.Put([1], [1]))).AsTask());
            SetAvailable(0);
        });
        var change = await queued.Task;

        await TestCluster.UntilAsync(() => change.IsCompleted || writers.Begin() > 0, "the change waits or has ended");
        SetAvailable(SliceBytes);

        // Time passes only while the change sleeps. Otherwise its patience would end while its thread waits for a core.
        while (!change.IsCompleted)
        {
            if (time.Timers > 0) time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        Assert.That(await change, Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task A_slice_waits_for_room_if_the_nodes_are_full_before_they_have_reported_it()
    {
        _writers.Tell(isKept: true, canGive: true, SliceBytes);
        _volume.Slices.IsFullUnreported = true;

        var written = _writers.WriteSliceAsync(new byte[5000]).AsTask();
        await TestCluster.UntilAsync(() => written.IsCompleted || _writers.Begin() > 0, "the write waits or has ended");
        _volume.Slices.IsFullUnreported = false;

        Assert.That(await EndAsync(OutcomeAsync()), Is.EqualTo(StoreOutcome.Ok));

        async Task<StoreOutcome> OutcomeAsync() => (await written).Outcome;
    }

    [Test]
    public async Task Nearly_full_nodes_get_room_across_a_quiet_night_before_anybody_waits()
    {
        var slice = await PutAsync();
        _time.Advance(TimeSpan.FromHours(12));
        await _history.DeleteAsync(_volume, slice);
        SetAvailable(SliceBytes);
        await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.Empty);
        Assert.That(Status.IsShortened);
    }

    [Test]
    public async Task The_history_is_shortened_from_its_first_loss_until_the_window_is_whole()
    {
        SetAvailable(SliceBytes);
        await LookAsync(TimeSpan.FromSeconds(10));
        Assert.That(Status.IsShortened, Is.False, "There was nothing to lose.");

        await _history.DeleteAsync(_volume, await PutAsync());
        await LookAsync(TimeSpan.FromSeconds(10));
        SetAvailable(TotalBytes / 2);
        await LookAsync(TimeSpan.FromDays(6));
        Assert.That(Status.IsShortened);

        var next = new HistoryUpkeep(_volume.Rows, _volume.Store, _volume.Slices, _time, new TestLog());
        await next.LookAsync(default);
        using (var rows = _volume.Rows.OpenSnapshot()) Assert.That(next.StatusOf(rows)!.IsShortened, "The next owner knows it too.");

        await KeepAsync(86_400);
        await LookAsync();
        Assert.That(Status.IsShortened, Is.False);
    }

    [Test]
    public async Task Only_the_oldest_history_goes_and_no_more_while_its_space_is_on_its_way()
    {
        var slices = new List<SliceRef>();
        for (var count = 0; count < 6; count++) slices.Add(await PutAsync());
        foreach (var slice in slices)
        {
            _time.Advance(TimeSpan.FromHours(1));
            await _history.DeleteAsync(_volume, slice);
        }

        // A tenth of the space is two slices, and the writer wants a third.
        SetAvailable(0);
        var space = _writers.FindSpaceAsync(SliceBytes).AsTask();
        for (var second = 0; second < 6; second++) await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.EquivalentTo(slices[3..].Select(slice => slice.Id)));
        Assert.That(_writers.Space.AvailableBytes, Is.EqualTo(6L * SliceBytes));

        SetAvailable(3L * SliceBytes);
        await LookAsync();
        Assert.That(_writers.Space.AvailableBytes, Is.EqualTo(6L * SliceBytes), "What has come counts once.");
        Assert.That(await EndAsync(space), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task A_writer_that_wants_more_than_a_tenth_gets_it()
    {
        await _history.DeleteAsync(_volume, await PutAsync());
        SetAvailable(4L * SliceBytes);
        var space = _writers.FindSpaceAsync(5L * SliceBytes).AsTask();
        await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.Empty);

        SetAvailable(5L * SliceBytes);
        Assert.That(await EndAsync(space), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task A_volume_that_stays_full_says_so([Values] bool hasHistory)
    {
        var slice = await PutAsync();
        if (hasHistory) await _history.DeleteAsync(_volume, slice);
        SetAvailable(0);
        var space = _writers.FindSpaceAsync(SliceBytes).AsTask();
        await LookAsync();
        for (var second = 0; hasHistory && second < FreedSpace.BackMax.TotalSeconds; second++) await LookAsync();
        Assert.That(await EndAsync(space), Is.EqualTo(StoreOutcome.NoSpace));
    }

    [Test]
    public async Task What_was_deleted_counts_as_free_a_second_later()
    {
        await _history.DeleteAsync(_volume, await PutAsync());
        await LookAsync();
        Assert.That(_writers.Space.AvailableBytes, Is.EqualTo(TotalBytes / 2 + SliceBytes));
        Assert.That(_volume.Slices.Stored, Is.Not.Empty);
    }

    [Test]
    public async Task The_window_passes_what_was_deleted_last_without_any_further_change()
    {
        await _history.DeleteAsync(_volume, await PutAsync());
        await LookAsync(TimeSpan.FromSeconds(10));
        await LookAsync(TimeSpan.FromSeconds(Week - 1));
        Assert.That(_volume.Slices.Stored, Is.Not.Empty);
        await LookAsync(TimeSpan.FromMinutes(10));
        Assert.That(_volume.Slices.Stored, Is.Empty);
    }

    [TestCase(null)]
    [TestCase(10u)]
    public async Task Keeping_less_frees_at_once(uint? windowSeconds)
    {
        await _history.DeleteAsync(_volume, await PutAsync());
        await LookAsync(TimeSpan.FromSeconds(10));
        await LookAsync(TimeSpan.FromSeconds(20));
        await KeepAsync(windowSeconds);
        await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.Empty);
    }

    [Test]
    public async Task A_snapshot_holds_its_space_on_full_nodes_and_frees_it_when_it_is_deleted()
    {
        var slice = await PutAsync();
        await _writers.ExecuteAsync(new CreateSnapshot("kept", 0));
        await _history.DeleteAsync(_volume, slice);
        SetAvailable(0);
        var space = _writers.FindSpaceAsync(SliceBytes).AsTask();
        await LookAsync();
        Assert.That(await EndAsync(space), Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That(_volume.Slices.Stored, Does.Contain(slice.Id));

        await _writers.ExecuteAsync(new DeleteSnapshot("kept"));
        await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.Empty);
    }

    [Test]
    public async Task A_snapshot_does_not_hold_what_is_written_right_after_it()
    {
        await _writers.ExecuteAsync(new CreateSnapshot("kept", 0));
        await _history.DeleteAsync(_volume, await PutAsync());
        await LookAsync();
        Assert.That((Status.Bytes, Status.NamedBytes), Is.EqualTo(((long)SliceBytes, 0L)));
    }

    // The assumed space is less than a large volume reserves for its next checkpoint.
    [Test]
    public async Task Nothing_goes_before_the_nodes_have_reported_their_space()
    {
        await _history.DeleteAsync(_volume, await PutAsync());
        SetAvailable(0);
        _nodes.Report = _ => null;
        await LookAsync(TimeSpan.FromSeconds(10));
        Assert.That(_volume.Slices.Stored, Is.Not.Empty);
    }

    [Test]
    public async Task While_a_node_is_away_only_what_a_writer_needs_goes()
    {
        var slices = new List<SliceRef>();
        for (var count = 0; count < 4; count++) slices.Add(await PutAsync());
        foreach (var slice in slices)
        {
            _time.Advance(TimeSpan.FromHours(1));
            await _history.DeleteAsync(_volume, slice);
        }

        SetAvailable(0);
        _nodes.Report = space => space with { IsPartial = true };
        await LookAsync(TimeSpan.FromSeconds(10));
        Assert.That(_volume.Slices.Stored, Has.Count.EqualTo(4));

        var space = _writers.FindSpaceAsync(1000).AsTask();
        await LookAsync();
        Assert.That(_volume.Slices.Stored, Is.EquivalentTo(slices[1..].Select(slice => slice.Id)));
        SetAvailable(SliceBytes);
        Assert.That(await EndAsync(space), Is.EqualTo(StoreOutcome.Ok));
    }

    private HistoryStatus Status
    {
        get
        {
            using var present = _volume.Rows.OpenSnapshot();
            return _upkeep.StatusOf(present)!;
        }
    }

    private void SetAvailable(long bytes) => _volume.Slices.Space = new StoreSpace(TotalBytes, bytes, bytes);

    private async Task KeepAsync(uint? windowSeconds) =>
        await _writers.ExecuteAsync(new SetHistory(windowSeconds, new RowKinds([RecordedHistory.Kind])));

    private async Task<SliceRef> PutAsync()
    {
        var slice = (await _volume.Store.WriteSliceAsync(new byte[SliceBytes])).Slice;
        await _history.PutAsync(_volume, slice);
        _time.Advance(TimeSpan.FromSeconds(1));
        return slice;
    }

    private Task LookAsync(TimeSpan? after = null)
    {
        _time.Advance(after ?? TimeSpan.FromSeconds(1));
        return _upkeep.LookAsync(default);
    }

    private async Task<StoreOutcome> EndAsync(Task<StoreOutcome> space)
    {
        while (!space.IsCompleted)
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        return await space;
    }

    private sealed class Nodes(ISliceStorage slices) : ISliceStorage
    {
        public Func<ContentSpace, ContentSpace?> Report { get; set; } = space => space;

        public StoreSpace Space => slices.Space;

        public ContentSpace? ContentSpace => Report(slices.ContentSpace!.Value);

        public bool HasEnoughNodes => true;

        public ValueTask<SliceWriteResult> WriteSliceAsync(ReadOnlyMemory<byte> data, IPayloadSource? source, byte contentClass, CancellationToken cancellation) =>
            slices.WriteSliceAsync(data, source, contentClass, cancellation);

        public ValueTask<SliceWriteResult> WriteCheckpointSliceAsync(ReadOnlyMemory<byte> data, CancellationToken cancellation) =>
            slices.WriteCheckpointSliceAsync(data, cancellation);

        public ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation) =>
            slices.ReadSliceAsync(slice, offset, destination, cancellation);

        public ValueTask<StoreOutcome> VerifySliceAsync(SliceRef slice, CancellationToken cancellation) => slices.VerifySliceAsync(slice, cancellation);

        public void Discard(ReadOnlySpan<SliceId> ids) => slices.Discard(ids);
    }
}
