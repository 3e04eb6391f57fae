using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Upkeep;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Tests.Store.History;

namespace Gateway.Replication.Tests.Owner.Upkeep;

/// <summary>What gives way to whom when space is short. The nodes hold 100 slices, and report their space at once.</summary>
[Parallelizable(ParallelScope.All), FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ProtectedHistoryTests
{
    private const int Slice = SliceLimits.BytesMax;
    private const int Slices = 100;

    private static readonly Author Ann = new(Author.IdMin + 1, "SMB", "ann", 1001, "10.0.0.1");
    private static readonly Author Eve = new(Author.IdMin + 2, "NFS", null, 1002, "10.0.0.2");
    private static readonly TimeSpan Old = HistoryProtection.Period + TimeSpan.FromHours(1);

    private readonly ManualTime _time = new();
    private readonly RecordedHistory _history = new();
    private Volume _volume = null!;
    private PatientStore _writers = null!;
    private HistoryUpkeep _upkeep = null!;

    /// <summary>Slices of files that are only counted, because the test would need their memory.</summary>
    private int _filled;

    private HistoryStatus Status
    {
        get
        {
            using var present = _volume.Rows.OpenSnapshot();
            return _upkeep.StatusOf(present)!;
        }
    }

    [SetUp]
    public async Task StartAsync()
    {
        _volume = await Volume.StartAsync(time: _time);
        TakeOver();
        await _writers.ExecuteAsync(new SetHistory(30 * 86_400, new RowKinds([RecordedHistory.Kind])));
        await _writers.ExecuteAsync(ProtectHistory.Begin());
        await LookAsync();
    }

    [TearDown]
    public async Task StopAsync() => await _volume.DisposeAsync();

    [Test]
    public async Task The_writer_that_fills_the_volume_is_refused_and_named_and_the_others_keep_a_reserve()
    {
        var deleted = await DeleteAsync(6, RetentionClass.Protected);
        Assert.That(ShownTo(Eve), Is.EqualTo(89), "Neither the history nor the reserve counts as free.");

        Assert.That(await FillAsync(Eve), Is.EqualTo(89));
        Assert.That(Stored(deleted), Is.EqualTo(6));
        Assert.That(Status.RefusedWriters, Is.EqualTo([Eve]));
        Assert.That((ShownTo(Eve), ShownTo(Ann)), Is.EqualTo((0, 2)));
        Assert.That(await FillAsync(Ann), Is.EqualTo(2));
        Assert.That(Status.RefusedWriters, Is.EqualTo([Eve, Ann]));
        Assert.That(Stored(deleted), Is.EqualTo(6));
    }

    [Test]
    public async Task The_reserve_is_kept_from_changes_of_names_too()
    {
        await DeleteAsync(6, RetentionClass.Protected);
        await FillAsync(Eve);
        Creation[] changes = [new(Eve), new(Ann)];
        foreach (var change in changes) await EndAsync(() => _writers.ExecuteAsync(change));
        Assert.That(changes.Select(change => change.WasRefused), Is.EqualTo([true, false]));
    }

    [Test]
    public async Task Without_a_protected_history_one_writer_can_use_all_space_and_is_not_named()
    {
        Assert.That(await FillAsync(Eve), Is.EqualTo(Slices));
        Assert.That(Status.RefusedWriters, Is.Empty);
    }

    [Test]
    public async Task A_release_admits_the_writer_again_and_protects_later_changes()
    {
        var released = await DeleteAsync(8, RetentionClass.Protected);
        await FillAsync(Eve);
        await _writers.ExecuteAsync(ProtectHistory.ReleaseAll());
        await LookAsync();
        Assert.That(Status.RefusedWriters, Is.Empty);

        var later = await DeleteAsync(1, RetentionClass.Protected);
        Assert.That(await FillAsync(Eve), Is.EqualTo(11));
        Assert.That((Stored(released), Stored(later)), Is.EqualTo((0, 1)));
    }

    [Test]
    public async Task Superseded_versions_go_first_and_then_old_ones_and_then_the_writers_scratch_files()
    {
        var old = await DeleteAsync(3, RetentionClass.Protected);
        await LookAsync(Old);
        var others = await DeleteAsync(1, RetentionClass.ScratchOf(Ann.Id));
        var own = await DeleteAsync(3, RetentionClass.ScratchOf(Eve.Id));
        var superseded = await DeleteAsync(3, RetentionClass.Superseded);
        var young = await DeleteAsync(1, RetentionClass.Protected);

        var seen = new List<(int Superseded, int Old, int Own)>();
        while (await WriteAsync(Eve) == StoreOutcome.Ok)
        {
            await LookAsync(TimeSpan.FromSeconds(10));
            seen.Add((Stored(superseded), Stored(old), Stored(own)));
        }

        Assert.That(seen.Where(one => one.Old < 3).Select(one => one.Superseded), Is.Not.Empty.And.All.Zero);
        Assert.That(seen.Where(one => one.Own < 3).Select(one => one.Old), Is.Not.Empty.And.All.Zero);
        Assert.That((Stored(own), Stored(others), Stored(young)), Is.EqualTo((0, 1, 1)));
    }

    [Test]
    public async Task A_dropped_version_is_marked_until_the_window_has_passed_it_and_shortens_nothing()
    {
        var (dropped, since) = ((await DeleteAsync(1, RetentionClass.Superseded))[0], Status.Since);
        await FillAsync(Eve);
        Assert.That((Stored([dropped]), IsMarked(), Status.Since, Status.IsShortened, Status.Bytes), Is.EqualTo((0, true, since, false, 0)));

        await LookAsync(TimeSpan.FromDays(31));
        Assert.That(IsMarked(), Is.False);

        bool IsMarked()
        {
            using var rows = _volume.Rows.OpenSnapshot();
            return DroppedSlices.Contains(rows, dropped.Id);
        }
    }

    [Test]
    public async Task A_snapshot_keeps_what_would_give_way_until_it_is_removed([Values] bool isScratch)
    {
        var slice = await PutAsync();
        await _writers.ExecuteAsync(new CreateSnapshot("kept", 0));
        await _history.DeleteAsync(_volume, slice, isScratch ? RetentionClass.ScratchOf(Eve.Id) : RetentionClass.Superseded);
        var later = await DeleteAsync(2, isScratch ? RetentionClass.ScratchOf(Eve.Id) : RetentionClass.Superseded);
        await FillAsync(Eve);
        Assert.That((Stored([slice]), Stored(later)), Is.EqualTo((1, 0)));

        await _writers.ExecuteAsync(new DeleteSnapshot("kept"));
        await LookAsync();
        Assert.That(await FillAsync(Eve), Is.EqualTo(1));
    }

    [Test]
    public async Task A_version_that_was_restored_after_it_was_found_is_not_dropped()
    {
        var slice = await PutAsync();
        await _history.DeleteAsync(_volume, slice, RetentionClass.Superseded);
        DeadSlice found;
        using (var rows = _volume.Rows.OpenSnapshot()) found = DeadSlice.Find(rows, Moment.FindPresent(rows).Number, slice.Id)!.Value;

        await _history.PutAsync(_volume, slice);
        await _volume.Store.ExecuteAsync(new DropSlices([found]));
        await _history.DeleteAsync(_volume, slice);
        await _volume.Store.ExecuteAsync(new DropSlices([found]));
        await LookAsync();
        Assert.That((Stored([slice]), Status.ProtectedBytes), Is.EqualTo((1, Slice)));
    }

    [Test]
    public async Task Scratch_files_are_free_at_once_for_their_author_and_for_nobody_else()
    {
        await DeleteAsync(6, RetentionClass.Protected);
        var clips = new[] { await PutAsync(), await PutAsync() };
        await LookAsync();
        var before = (Ann: ShownTo(Ann), Eve: ShownTo(Eve));
        foreach (var clip in clips) await _history.DeleteAsync(_volume, clip, RetentionClass.ScratchOf(Eve.Id));
        Assert.That((ShownTo(Ann), ShownTo(Eve)), Is.EqualTo((before.Ann, before.Eve + 2)));
    }

    [Test]
    public async Task One_large_deletion_stays_whoever_else_fills_the_volume_and_although_its_author_saves()
    {
        var deleted = await DeleteAsync(12, RetentionClass.ScratchOf(Ann.Id));
        await FillAsync(Eve);
        Assert.That(await WriteAsync(Ann), Is.EqualTo(StoreOutcome.Ok));
        await LookAsync(TimeSpan.FromSeconds(10));
        Assert.That(Stored(deleted), Is.EqualTo(12));
    }

    [Test]
    public async Task A_recorder_never_fails_and_its_clips_give_way_to_others_also_after_a_takeover()
    {
        var deleted = await DeleteAsync(6, RetentionClass.Protected);
        _filled = 65;
        for (var clip = 0; clip < 40; clip++)
        {
            Assert.That(await AdmitAsync(Eve), Is.EqualTo(StoreOutcome.Ok), $"clip {clip}");
            await DeleteAsync(1, RetentionClass.ScratchOf(Eve.Id));
        }

        TakeOver();
        await LookAsync();
        Assert.That(ShownTo(Ann), Is.EqualTo(24));
        Assert.That(await FillAsync(Ann), Is.InRange(22, 24));
        Assert.That(Stored(deleted), Is.EqualTo(6));
    }

    [Test]
    public async Task Scratch_files_stay_if_they_would_not_make_enough_space()
    {
        var own = await DeleteAsync(2, RetentionClass.ScratchOf(Eve.Id));
        _filled = Slices - 2;
        await LookAsync();
        Assert.That(await AdmitAsync(Eve, 3), Is.EqualTo(StoreOutcome.NoSpace));
        Assert.That(Stored(own), Is.EqualTo(2));
    }

    [Test]
    public async Task A_recorder_is_not_refused_because_its_last_writes_count_twice([Values] bool areBuffered)
    {
        await DeleteAsync(2, RetentionClass.ScratchOf(Eve.Id));
        _filled = Slices - 2;
        await LookAsync();

        // The nodes have the slices of the buffers already. Or their next report shows more space than the last one.
        var admitted = EndAsync(() =>
        {
            var first = _writers.AdmitWriteAsync(Eve, (areBuffered ? 1L : 3L) * Slice, areBuffered ? 2L * Slice : 0);
            _filled--;
            return first;
        });
        Assert.That(await admitted, Is.EqualTo(StoreOutcome.Ok));
    }

    private void TakeOver()
    {
        var forecast = new SpaceForecast(_volume.Slices, _volume.Store.Released, () => _volume.Slices.WrittenBytes + (long)_filled * Slice, _time);
        _writers = new PatientStore(_volume.Store, _time) { Forecast = forecast };
        _upkeep = new HistoryUpkeep(_volume.Rows, _volume.Store, _volume.Slices, _time, new TestLog()) { Writers = _writers };
        Report();
    }

    private long ShownTo(Author author) => _writers.SpaceShownTo(author).AvailableBytes / Slice;

    private int Stored(IEnumerable<SliceRef> slices) => slices.Count(slice => _volume.Slices.Stored.Contains(slice.Id));

    private void Report()
    {
        var available = (long)(Slices - _filled) * Slice - _volume.Slices.StoredBytes;
        _volume.Slices.Space = new StoreSpace((long)Slices * Slice, available, available);
    }

    private async Task LookAsync(TimeSpan? after = null)
    {
        Report();
        _time.Advance(after ?? TimeSpan.FromSeconds(1));
        await _upkeep.LookAsync(default);
        Report();
    }

    private async Task<SliceRef> PutAsync()
    {
        var slice = (await _volume.Store.WriteSliceAsync(new byte[Slice])).Slice;
        await _history.PutAsync(_volume, slice);
        await LookAsync();
        return slice;
    }

    private async Task<List<SliceRef>> DeleteAsync(int count, RetentionClass retention)
    {
        var slices = new List<SliceRef>();
        while (slices.Count < count)
        {
            slices.Add(await PutAsync());
            await _history.DeleteAsync(_volume, slices[^1], retention);
        }

        await LookAsync();
        return slices;
    }

    private Task<StoreOutcome> AdmitAsync(Author author, int slices = 1) => EndAsync(() => _writers.AdmitWriteAsync(author, (long)slices * Slice, 0));

    // Time passes only while the change waits for a timer, so the outcome does not depend on the speed of threads.
    private async Task<StoreOutcome> EndAsync(Func<ValueTask<StoreOutcome>> begin)
    {
        var timers = _time.Timers;
        var change = begin().AsTask();
        for (; !change.IsCompleted; await Task.Yield())
        {
            if (_time.Timers <= timers) continue;
            await LookAsync(TimeSpan.Zero);
            _time.Advance(TimeSpan.FromMilliseconds(500));
        }

        return await change;
    }

    private async Task<StoreOutcome> WriteAsync(Author author)
    {
        var outcome = await AdmitAsync(author);
        if (outcome == StoreOutcome.Ok) _filled++;
        Report();
        return outcome;
    }

    /// <summary>Returns how many slices the author could write.</summary>
    private async Task<int> FillAsync(Author author)
    {
        var before = _filled;
        while (await WriteAsync(author) == StoreOutcome.Ok) Assert.That(_filled, Is.AtMost(Slices));
        return _filled - before;
    }

    private sealed class Creation(Author author) : Mutation
    {
        public override Author Author => author;

        public override int ChargedBytes => 2048;

        public bool? WasRefused { get; private set; }

        public override void Execute(MutationContext context) => WasRefused = IsOverReserve;
    }
}
