using Gateway.MemoryStores;
using Gateway.Replication.Journal;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Tests.Store.History;

/// <summary>Compares views of the history with copies of the rows that were made then, over takeovers, rebuilds and a moving floor.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class HistoryTests : IAsyncDisposable
{
    private static readonly VolumeStoreOptions Options = new() { RunBytes = 3000 };

    private readonly ManualTime _time = new();
    private readonly RecordedHistory _history = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("history-").FullName;
    private int _opened;
    private Volume _volume = null!;

    public async ValueTask DisposeAsync()
    {
        await _volume.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Every_second_can_be_read_on_every_copy([Values(1, 2, 3, 4, 5, 6)] int seed)
    {
        var random = new Random(seed);
        _volume = await Volume.StartAsync(Options, rows: NewRows(seed), time: _time);
        await SetAsync(windowSeconds: 1_000_000);
        for (var round = 0; round < 100; round++)
        {
            _time.Advance(TimeSpan.FromSeconds(random.Next(1, 4)));
            for (var change = random.Next(1, 6); change > 0; change--) await _history.ChangeAsync(_volume, random);
            _history.Record(Second);
            if (random.Next(6) == 0) await _volume.Store.WriteCheckpointAsync();
            if (random.Next(6) == 0) await TakeOverAsync(seed, isRebuilt: random.Next(2) == 0);
        }

        _history.Check(_volume.Store);
    }

    [Test]
    public async Task What_only_the_history_needs_is_freed_when_the_floor_has_passed_it()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100);
        var slice = (await _volume.Store.WriteSliceAsync(new byte[5000])).Slice;
        await _history.PutAsync(_volume, slice);
        _history.Record(Second);
        _time.Advance(TimeSpan.FromSeconds(10));
        await _history.DeleteAsync(_volume, slice);
        _history.Record(Second);
        Assert.That(_volume.Slices.Stored, Does.Contain(slice.Id));
        _history.Check(_volume.Store);

        _time.Advance(TimeSpan.FromSeconds(50));
        await _volume.Execute(context => context.Put([RecordedHistory.Kind, 9, 9], [1]));
        await MoveAsync(keptSeconds: 55);
        Assert.That(_volume.Slices.Stored, Does.Contain(slice.Id), "The floor is before its end.");
        await MoveAsync(keptSeconds: 20);
        Assert.That(_volume.Slices.Stored, Does.Not.Contain(slice.Id));
        Assert.That(OpenAt(_history.Seconds[0]), Is.EqualTo(StoreOutcome.Pruned));
        Assert.That(OpenAt(_history.Seconds[1]), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task What_nobody_has_seen_is_freed_at_once()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100);
        var slice = (await _volume.Store.WriteSliceAsync(new byte[5000])).Slice;
        await _volume.Execute(context =>
        {
            context.Reference(slice);
            context.Discard(slice);
        });
        Assert.That(_volume.Slices.Stored, Is.Empty);
    }

    [Test]
    public async Task Without_history_old_values_are_freed_and_a_new_history_begins_then()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100);
        var slice = (await _volume.Store.WriteSliceAsync(new byte[5000])).Slice;
        await _history.PutAsync(_volume, slice);
        _history.Record(Second);
        _time.Advance(TimeSpan.FromSeconds(1));
        await _history.DeleteAsync(_volume, slice);
        await SetAsync(windowSeconds: null);
        await MoveAsync(keptSeconds: 0);
        Assert.That(_volume.Slices.Stored, Is.Empty);
        Assert.That(OpenAt(_history.Seconds[0]), Is.EqualTo(StoreOutcome.Pruned));
        using (var present = _volume.Store.OpenSnapshot()) Assert.That(Moment.TryFindBefore(present, Second + 1, out _), Is.False);

        await SetAsync(windowSeconds: 100);
        Assert.That(OpenAt(_history.Seconds[0]), Is.EqualTo(StoreOutcome.Pruned));
        _time.Advance(TimeSpan.FromSeconds(1));
        await _history.ChangeAsync(_volume, new Random(1));
        _history.Forget();
        _history.Record(Second);
        _history.Check(_volume.Store);
    }

    [Test]
    public async Task A_gateway_without_history_stops_when_it_is_switched_on()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100);
        await SetAsync(windowSeconds: 200);

        // The first byte is the version. Released gateways know only 1.
        var versions = _volume.Journal.Entries.Where(entry => entry.Type == JournalEntryType.Transaction).Select(entry => entry.Payload.Span[0]);
        Assert.That(versions.TakeLast(2), Is.EqualTo(new byte[] { 2, 1 }));
    }

    [Test]
    public async Task A_clock_that_jumps_ahead_and_back_loses_nothing()
    {
        var random = new Random(3);
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100_000);
        for (var second = 0; second < 20; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            if (second == 5) _time.Advance(TimeSpan.FromDays(365));
            if (second == 15) _time.Advance(-TimeSpan.FromDays(365));
            await _history.ChangeAsync(_volume, random);
            _history.Record(Second, isAhead: second is >= 5 and < 15);
        }

        _history.Check(_volume.Store);
    }

    [Test]
    public async Task What_changed_while_the_clock_was_ahead_is_there_at_all_later_times([Values] bool isCorrectedByTakeover)
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100_000);
        await ChangeForSecondsAsync(5);
        await TakeOverAsync(seed: 2, isRebuilt: false);
        _time.IsAhead = TimeSpan.FromDays(1);
        await ChangeForSecondsAsync(10, isAhead: true);
        _time.IsAhead = TimeSpan.Zero;
        for (var second = 0; second < 30; second++)
        {
            _history.Record(Second - 1);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        if (isCorrectedByTakeover) await TakeOverAsync(seed: 2, isRebuilt: false);
        await ChangeForSecondsAsync(3);
        _history.Check(_volume.Store);
    }

    [Test]
    public async Task What_changed_while_the_clock_was_ahead_is_not_there_at_times_before_the_start_of_that_owner()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100_000);
        await ChangeForSecondsAsync(5);
        _time.Advance(TimeSpan.FromHours(1));
        _history.Record(Second - 1);
        await TakeOverAsync(seed: 2, isRebuilt: false);
        _time.IsAhead = TimeSpan.FromDays(1);
        await ChangeForSecondsAsync(10, isAhead: true);
        _time.IsAhead = TimeSpan.Zero;
        await ChangeForSecondsAsync(3);
        _history.Check(_volume.Store);
    }

    [Test]
    public async Task A_clock_that_goes_back_behind_the_floor_loses_nothing()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 1000);
        await ChangeForSecondsAsync(40, isAhead: true);
        _time.IsAhead = -TimeSpan.FromHours(1);
        await ChangeForSecondsAsync(40);
        await MoveAsync(keptSeconds: 1000);
        _history.Check(_volume.Store);
    }

    [TestCase(1)]
    [TestCase(24 * 365 * 50)]
    public async Task A_clock_that_was_behind_for_a_while_leaves_the_times_before_and_after(int hours)
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 1000);
        await ChangeForSecondsAsync(40);
        _time.IsAhead = -TimeSpan.FromHours(hours);
        await ChangeForSecondsAsync(10, isAhead: true);
        await Upkeep().LookAsync(default);
        _time.IsAhead = TimeSpan.Zero;
        _history.Record(Second - 1);
        await ChangeForSecondsAsync(10);
        await Upkeep().LookAsync(default);

        _history.Check(_volume.Store);
        using var present = _volume.Store.OpenSnapshot();
        Assert.That(Moment.TryFindBefore(present, _history.Seconds[0], out _), Is.False, "Nothing is left in the wrong time.");
        Assert.That(HistoryRow.Find(present)!.FloorSecond, Is.EqualTo(_history.Seconds[0]));
    }

    [Test]
    public async Task The_moments_of_a_clock_that_was_ahead_do_not_come_back_when_their_time_comes([Values(20, 10_050)] int moments)
    {
        _volume = await Volume.StartAsync(time: _time);
        await SetAsync(windowSeconds: 1_000_000);
        _time.IsAhead = TimeSpan.FromDays(1);
        await ChangeForSecondsAsync(10, isAhead: true);
        for (var moment = 0; moment < moments; moment++)
        {
            await _volume.Execute(context => context.Delete([RecordedHistory.Kind, 200]));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        _time.IsAhead = TimeSpan.Zero;
        await ChangeForSecondsAsync(3);
        _time.Advance(TimeSpan.FromDays(1) - TimeSpan.FromSeconds(10));
        _history.Record(Second);
        _history.Check(_volume.Store);

        _time.Advance(TimeSpan.FromDays(1));
        await _volume.Execute(context => context.Delete([RecordedHistory.Kind, 200]));
        await ChangeForSecondsAsync(3);
        _history.Check(_volume.Store);
    }

    [Test]
    public async Task A_volume_without_changes_follows_a_clock_that_was_set_back_and_says_so()
    {
        _time.IsAhead = TimeSpan.FromDays(1);
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 1000);
        await ChangeForSecondsAsync(1, isAhead: true);
        _time.IsAhead = TimeSpan.Zero;
        await TakeOverAsync(seed: 2, isRebuilt: false);

        var upkeep = Upkeep();
        await upkeep.LookAsync(default);
        _history.Record(Second);
        _history.Check(_volume.Store);
        using var present = _volume.Store.OpenSnapshot();
        Assert.That(upkeep.StatusOf(present)!.Since, Is.EqualTo(_time.GetUtcNow().AddSeconds(-1)));
        Assert.That(upkeep.Clock.StatusOf(present)?.Seconds, Is.EqualTo(86_399));
        _time.Advance(TimeSpan.FromDays(1));
        Assert.That(upkeep.Clock.StatusOf(present), Is.Null);
    }

    [Test]
    public async Task A_full_disk_shortens_the_window_by_a_part_of_it_after_the_clock_has_gone_back()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 1000);
        _time.IsAhead = -TimeSpan.FromHours(1);
        await ChangeForSecondsAsync(40);
        _volume.Slices.Space = new StoreSpace(1 << 30, 1 << 20, 1 << 20);

        // One round of the upkeep.
        Assert.That(() => Upkeep().RunAsync(new CancellationToken(true)), Throws.InstanceOf<OperationCanceledException>());
        Assert.That(OpenAt(_history.Seconds[0]), Is.EqualTo(StoreOutcome.Pruned));
        Assert.That(OpenAt(_history.Seconds[5]), Is.EqualTo(StoreOutcome.Ok));
    }

    [Test]
    public async Task A_slice_that_is_taken_from_the_history_and_given_up_again_stays_there()
    {
        _volume = await Volume.StartAsync(Options, time: _time);
        await SetAsync(windowSeconds: 100);
        var slice = (await _volume.Store.WriteSliceAsync(new byte[5000])).Slice;
        await _history.PutAsync(_volume, slice);
        _time.Advance(TimeSpan.FromSeconds(1));
        await _history.DeleteAsync(_volume, slice);
        await _volume.Execute(context =>
        {
            context.Reference(slice);
            context.Discard(slice);
        });
        Assert.That(_volume.Slices.Stored, Does.Contain(slice.Id));
        await MoveAsync(keptSeconds: 0);
        Assert.That(_volume.Slices.Stored, Is.Empty);
    }

    [Test]
    public async Task Runs_go_on_when_the_floor_has_passed_all_but_the_last()
    {
        var random = new Random(1);
        _volume = await Volume.StartAsync(Options, rows: NewRows(1), time: _time);
        await SetAsync(windowSeconds: 1);
        for (var round = 0; round < 40; round++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            for (var change = 0; change < 3; change++) await _history.ChangeAsync(_volume, random);
            await MoveAsync(keptSeconds: 1);

            // A thread deletes the files of runs behind the floor.
            Assert.That(() => Directory.GetFiles(_directory, "*.run", SearchOption.AllDirectories), Has.Length.LessThan(4).After(5000, 1));
        }

        _history.Record(Second);
        _history.Check(_volume.Store);
    }

    [Test]
    public async Task The_files_of_old_values_go_when_the_history_is_switched_off()
    {
        _volume = await Volume.StartAsync(Options, rows: NewRows(1), time: _time);
        await SetAsync(windowSeconds: 1000);
        await ChangeForSecondsAsync(60);
        Assert.That(RunFiles, Is.Not.Empty.After(5000, 1));
        await SetAsync(windowSeconds: null);
        Assert.That(RunFiles, Is.Empty.After(5000, 1));

        string[] RunFiles() => Directory.GetFiles(_directory, "*.run", SearchOption.AllDirectories);
    }

    [Test]
    public async Task Old_values_that_could_not_be_read_at_the_takeover_are_loaded_later()
    {
        _volume = await Volume.StartAsync(Options, rows: NewRows(2), time: _time);
        await SetAsync(windowSeconds: 1000);
        var early = Second + 1;
        await ChangeForSecondsAsync(60);
        await _volume.Store.WriteCheckpointAsync();
        using (var present = _volume.Store.OpenSnapshot()) _volume.Slices.Away = SlicedRun.ReadAll(present, 0, uint.MaxValue)[^1].Slices[0].Id;
        await TakeOverAsync(2, isRebuilt: true);

        using var stop = new CancellationTokenSource();
        var running = Upkeep().RunAsync(stop.Token);
        Assert.That(OpenAt(early), Is.EqualTo(StoreOutcome.Unavailable));
        _volume.Slices.Away = null;
        Assert.That(OpenLater, Is.EqualTo(StoreOutcome.Ok).After(10_000, 10));
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        StoreOutcome OpenLater()
        {
            _time.Advance(TimeSpan.FromMilliseconds(500));
            return OpenAt(early);
        }
    }

    private long Second => _time.GetUtcNow().ToUnixTimeSeconds();

    private IRowStore NewRows(int seed) =>
        seed % 2 == 0 ? new MemoryRowStore() : LmdbRowStore.Open(Path.Join(_directory, $"{_opened++}"), new LmdbOptions { MapBytes = 32 << 20 });

    private async Task ChangeForSecondsAsync(int seconds, bool isAhead = false)
    {
        var random = new Random(seconds);
        for (; seconds > 0; seconds--)
        {
            await _history.ChangeAsync(_volume, random);
            _history.Record(Second, isAhead);
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private async Task SetAsync(uint? windowSeconds) => Assert.That(
        await _volume.Store.ExecuteAsync(new SetHistory(windowSeconds, new RowKinds([RecordedHistory.Kind]))), Is.EqualTo(StoreOutcome.Ok));

    private Task MoveAsync(uint keptSeconds) => Upkeep().MoveAsync(keptSeconds);

    private HistoryUpkeep Upkeep() => new(_volume.Rows, _volume.Store, _volume.Slices, _time, new TestLog());

    private StoreOutcome OpenAt(long second)
    {
        using var present = _volume.Store.OpenSnapshot();
        if (!Moment.TryFindBefore(present, second + 1, out var moment)) return StoreOutcome.Pruned;
        var outcome = _volume.Store.OpenHistory(moment, out var view);
        view?.Dispose();
        return outcome;
    }

    // A new owner has the rows of a standby, or builds them from the newest checkpoint and the journal.
    private async Task TakeOverAsync(int seed, bool isRebuilt)
    {
        var last = _volume;
        last.Journal.Stop(JournalStop.Fenced);
        await last.Store.Stopped;
        var manifest = last.Journal.Entries.LastOrDefault(entry => entry.Type == JournalEntryType.Checkpoint);
        var rows = last.Rows;
        if (isRebuilt)
        {
            rows = NewRows(seed);
            if (manifest is not null)
            {
                var read = Checkpoint.Read(manifest.Payload.Span)!;
                Assert.That(await read.RestoreAsync(last.Slices, rows, default), Is.EqualTo(StoreOutcome.Ok));
            }
        }

        _volume = await Volume.StartAsync(
            Options, epoch: last.Store.Epoch + 1, entries: last.Journal.Entries, rows: rows, slices: last.Slices, time: _time);
        await last.Store.DisposeAsync();
        if (isRebuilt) last.Rows.Dispose();
        await Upkeep().LoadAsync(default);
    }
}
