using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Restores;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.Quotas;
using Gateway.Tests.Model.Clients;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>The rules themselves are tested through the API, in OwnFilesTests.</summary>
[TestFixture]
public sealed class RestoreRightsTests : QuotaFixture
{
    [Test]
    public async Task What_is_moved_in_after_the_dry_run_is_not_removed()
    {
        var (own, foreign) = (await MakeDirectoryAsync(Tree.Root, "own", Root, 0x1FF), await MakeDirectoryAsync(Tree.Root, "foreign", Root));
        await CreateAsync(foreign, "kept", Root);
        var then = Later();
        Advance(10);

        // After its dry run, a restore waits for the next second.
        var timers = Time.Timers;
        var running = Tree.History!.Restore.RunAsync(new RestoreOrder("own", then) { IsByRoot = false, OnBehalfOf = Alice }, default);
        while (Time.Timers <= timers && !running.IsCompleted) await Task.Delay(1);
        await MoveAsync(Tree.Root, "foreign", own, "foreign");
        var done = await TickUntilAsync(running);

        Assert.That((done.Status, done.Undo != 0, done.Changes.Refused), Is.EqualTo((FileStatus.AccessDenied, true, "/own/foreign")));
        Assert.That(await LookupStatusAsync(foreign, "kept"), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task A_restore_stops_when_its_directory_is_closed()
    {
        var top = await MakeDirectoryAsync(Tree.Root, "open", Root, 0x1FF);
        await MakeDirectoryAsync(top, "moved", Alice);
        await CreateAsync(top, "last", Alice);
        var then = Later();
        Advance(10);
        await MoveAsync(top, "moved", top, "away");
        await MoveAsync(top, "last", top, "renamed");

        // The directory is moved back in a mutation of its own.
        Store.Interfere = call =>
        {
            using var rows = Store.OpenSnapshot();
            if (call != StoreCall.Execute || RestoreJob.Find(rows) is null) return null;

            Store.Interfere = null;
            ChmodAsync(top, 0x1C0).GetAwaiter().GetResult();
            return null;
        };
        var done = await RestoreAsync(new RestoreOrder("open", then) { IsByRoot = false, OnBehalfOf = Alice });

        Assert.That((done.Status, done.Undo != 0, done.Changes.Refused), Is.EqualTo((FileStatus.AccessDenied, true, "/open/last")));
    }

    [Test]
    public async Task Snapshots_wait_for_a_long_restore_unless_it_is_a_users([Values] bool isByUser)
    {
        var (top, snapshots) = (await MakeDirectoryAsync(Tree.Root, "open", Root, 0x1FF), Tree.History!.Snapshots);
        await snapshots.TakeAsync("older", default);
        await CreateAsync(top, "f", Alice);
        await snapshots.TakeAsync("source", default);
        await MoveAsync(top, "f", top, "g");
        using var goOn = new ManualResetEventSlim();
        var stalled = StallRestoreAsync(goOn);
        var order = new RestoreOrder("open", null, "source") { IsByRoot = false, OnBehalfOf = isByUser ? Alice : null };
        var restoring = Tree.History.Restore.RunAsync(order, default);

        // A timer continues the restore on the thread that advances the clock.
        var ticking = Task.Run(() => TickUntilAsync(stalled));
        await stalled;
        var (source, taken, older) = (snapshots.DeleteAsync("source"), snapshots.TakeAsync("during", default), snapshots.DeleteAsync("older"));
        Advance(5);
        var hasPassed = !isByUser || Patience.Until(() => taken.IsCompleted && older.IsCompleted);
        var names = string.Join(' ', snapshots.List().Select(one => one.Name));
        goOn.Set();

        Assert.That((hasPassed, names), Is.EqualTo((true, isByUser ? "source during" : "older source")));
        Assert.That(new[] { (await restoring).Status, await source, (await taken).Status, await older }, Is.All.EqualTo(FileStatus.Ok));
        Assert.That(await LookupStatusAsync(top, "f"), Is.EqualTo(FileStatus.Ok));
        await ticking;
    }

    [Test]
    public async Task The_checks_of_a_deep_tree_grow_with_its_size([Values] bool isMoved)
    {
        var (shallow, deep) = (await CountReadsAsync("shallow", 30, isMoved), await CountReadsAsync("deep", 300, isMoved));

        Assert.That(deep, Is.InRange(5 * shallow, 11 * shallow));
    }

    /// <summary>Completes when a restore is about to make its first change.</summary>
    private Task<bool> StallRestoreAsync(ManualResetEventSlim goOn)
    {
        var stalled = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        Store.Interfere = call =>
        {
            using var rows = Store.OpenSnapshot();
            if (call == StoreCall.Execute && RestoreJob.Find(rows) is not null && stalled.TrySetResult(true)) goOn.Wait();
            return null;
        };
        return stalled.Task;
    }

    private async Task<int> CountReadsAsync(string name, int levels, bool isMoved)
    {
        var top = await MakeDirectoryAsync(Tree.Root, name, Root, 0x1FF);
        for (var (directory, level) = (top, 0); level < levels; level++)
            await CreateAsync(directory = await MakeDirectoryAsync(directory, "d", Alice), "f", Alice);
        var then = Later();
        Advance(10);
        if (isMoved) await MoveAsync(top, "d", await MakeDirectoryAsync(top, "elsewhere", Alice), "d");

        using var present = Store.OpenSnapshot();
        Assert.That(PointInTime.TryFind(present, then, out var time));
        var job = new RestoreJob(time.Moment, then, top.Number, InodeId.RootInode, $"/{name}", IsCopy: false)
        {
            KeepsPermissions = true,
            Rights = new RestoreRights(Tree, new HistoryAccess(Store, Tree.Mutations.Volume.Access, new HistoryNames(), null), Alice),
        };
        Store.OpenHistory(time.Moment, out var opened);
        using var past = opened;
        var counted = new CountedRows(past!);
        var plan = new RestorePlan(new RestoreScope(Store, counted, job), Tree.Sids);
        Assert.That((plan.Steps(default).ToList().Count > 0, plan.Outcome), Is.EqualTo((isMoved, FileStatus.Ok)));
        return counted.Reads;
    }

    private sealed class CountedRows(IRowReader rows) : IRowReader
    {
        public int Reads { get; private set; }

        public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
        {
            Reads++;
            return rows.TryGet(key, out value);
        }

        public IRowCursor OpenCursor() => rows.OpenCursor();
    }
}
