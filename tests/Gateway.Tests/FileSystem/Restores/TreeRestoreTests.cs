using Gateway.FileSystem;
using Gateway.FileSystem.Jobs;
using Gateway.FileSystem.Restores;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.Quotas;

namespace Gateway.Tests.FileSystem.Restores;

/// <summary>Restores of files from history.</summary>
[TestFixture]
[Category("Slow")]
public sealed class TreeRestoreTests : QuotaFixture
{
    [Test]
    public async Task A_directory_is_as_it_was_and_the_restore_can_be_undone()
    {
        var team = await MakeTeamAsync();
        var then = Later();
        var before = await DescribeAsync(team);
        await OkAsync(Tree.Names.RemoveAsync(await FindAsync(team, "plans"), "a"u8.ToArray(), Root));
        await WriteAsync(await FindAsync(team, "large"), 100, Pattern(9, 5000));
        await CreateAsync(team, "ransom");
        var spoiled = await DescribeAsync(team);

        var restored = await RestoreAsync("team", then);
        Assert.That(restored, Has.Property("Status").EqualTo(FileStatus.Ok).And.Property("Changes").Property("Files").EqualTo(4));
        Assert.That(await DescribeAsync(await FindAsync(Tree.Root, "team")), Is.EqualTo(before));

        await RestoreAsync("team", restored.Undo);
        Assert.That(await DescribeAsync(await FindAsync(Tree.Root, "team")), Is.EqualTo(spoiled));
    }

    [Test]
    public async Task What_changed_just_before_a_restore_comes_back_by_its_undo()
    {
        var team = await MakeTeamAsync();
        var then = Later();

        // Timers count whole milliseconds.
        Time.Advance(TimeSpan.FromMicroseconds(500));
        await CreateAsync(team, "ransom");
        var spoiled = await DescribeAsync(team);

        var restored = await RestoreAsync(new RestoreOrder("team", then), TimeSpan.FromMilliseconds(1));
        await RestoreAsync("team", restored.Undo);
        Assert.That(await DescribeAsync(await FindAsync(Tree.Root, "team")), Is.EqualTo(spoiled));
    }

    [Test]
    public async Task Restored_files_are_files_like_others()
    {
        var team = await MakeTeamAsync();
        var then = Later();
        await RemoveAllAsync(Tree.Root, "team");
        await RestoreAsync("team", then);
        var rows = CountRows();
        team = await FindAsync(Tree.Root, "team");
        await WriteAsync(await FindAsync(team, "large"), 0, Bytes("new"));
        await OkAsync(Tree.Names.LinkAsync(await FindAsync(team, "large"), Tree.Root, "other"u8.ToArray(), Root));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "other"u8.ToArray(), Root));
        await RemoveAllAsync(Tree.Root, "team");
        await OkAsync(Tree.History!.KeepAsync(null));
        await Tree.RunBackgroundRoundAsync();

        Assert.That((await ListAsync(Tree.Root)).Select(entry => entry.Name), Is.EqualTo(new[] { ".", ".." }));
        Assert.That((await AttributesAsync(Tree.Root)).Links, Is.EqualTo(2));
        Assert.That(CountRows(), Is.LessThan(rows));
    }

    [Test]
    public async Task The_whole_volume_goes_back_though_its_root_stays()
    {
        for (var i = 0; i < 250; i++) await CreateAsync(Tree.Root, $"file-{i}");
        await MakeTeamAsync();
        var then = Later();
        var before = await DescribeAsync(Tree.Root);
        for (var i = 0; i < 250; i += 2)
            await OkAsync(Tree.Names.RenameAsync(Tree.Root, Bytes($"file-{i}"), Tree.Root, Bytes($"file-{i}.locked"), Root));
        await OkAsync(Tree.Names.RenameAsync(Tree.Root, "team"u8.ToArray(), Tree.Root, "file-0"u8.ToArray(), Root));
        var spoiled = await DescribeAsync(Tree.Root);

        var restored = await RestoreAsync("", then);
        Assert.That(restored.Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(await DescribeAsync(Tree.Root), Is.EqualTo(before));
        await RestoreAsync("", restored.Undo);
        Assert.That(await DescribeAsync(Tree.Root), Is.EqualTo(spoiled));
    }

    [Test]
    public async Task A_copy_is_put_beside_the_present()
    {
        var file = await CreateAsync(Tree.Root, "plan");
        await WriteAsync(file, 0, Bytes("first"));
        var then = Later();
        await WriteAsync(file, 0, Bytes("other"));

        Assert.That((await RestoreAsync("plan", then, "plan.old")).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That(await ReadAsync(await FindAsync(Tree.Root, "plan.old"), 0, 10), Is.EqualTo(Bytes("first")));
        Assert.That(await ReadAsync(file, 0, 10), Is.EqualTo(Bytes("other")));
        Assert.That((await RestoreAsync("plan", then, "plan.old")).Status, Is.EqualTo(FileStatus.Exists));
        Assert.That((await RestoreAsync("plan", then, "none/plan")).Status, Is.EqualTo(FileStatus.PathNotFound));
        Assert.That((await RestoreAsync("none", then)).Status, Is.EqualTo(FileStatus.NoEntry));
        Assert.That((await RestoreAsync("plan", then - 1000)).Status, Is.EqualTo(FileStatus.Stale));
    }

    [Test]
    public async Task Snapshots_of_one_second_are_told_apart()
    {
        var file = await CreateAsync(Tree.Root, "f");
        foreach (var name in new[] { "one", "two" })
        {
            await WriteAsync(file, 0, Bytes(name));
            await Tree.History!.Snapshots.TakeAsync(name, default);
        }

        foreach (var name in new[] { "one", "two", "one" })
        {
            await RestoreAsync(new RestoreOrder("f", null, name));
            Assert.That(await ReadAsync(await FindAsync(Tree.Root, "f"), 0, 9), Is.EqualTo(Bytes(name)));
        }
    }

    [Test]
    public async Task A_snapshot_does_not_take_the_place_of_an_undo_time()
    {
        var file = await CreateAsync(Tree.Root, "f");
        var then = Later();
        await WriteAsync(file, 0, Bytes("new"));
        var restored = await RestoreAsync("f", then);
        await TickUntilAsync(Tree.History!.Snapshots.TakeAsync("after", default));

        await RestoreAsync("f", restored.Undo);
        Assert.That(await ReadAsync(await FindAsync(Tree.Root, "f"), 0, 9), Is.EqualTo(Bytes("new")));
    }

    [Test]
    public async Task Directories_and_unchanged_files_keep_their_handles([Values("kept", "deleted", "renamed", "swapped")] string fate)
    {
        var team = await MakeTeamAsync();
        var (plans, large) = (await FindAsync(team, "plans"), await FindAsync(team, "large"));
        var empty = await FindAsync(plans, "empty");
        var then = Later();
        var before = await DescribeAsync(team);
        if (fate == "deleted") await RemoveAllAsync(team, "plans");
        if (fate == "renamed") await MoveAsync(team, "plans", await MakeDirectoryAsync(team, "new"), "old");
        if (fate == "swapped")
        {
            await MoveAsync(plans, "empty", team, "x");
            await MoveAsync(team, "plans", empty, "empty");
            await MoveAsync(team, "x", team, "plans");
        }

        await RestoreAsync("team", then);
        Assert.That(await DescribeAsync(team), Is.EqualTo(before));
        Assert.That((await FindAsync(team, "plans"), await FindAsync(plans, "empty"), await FindAsync(team, "large")), Is.EqualTo((plans, empty, large)));
    }

    [Test]
    public async Task Nothing_outside_the_path_changes()
    {
        var team = await MakeTeamAsync();
        var then = Later();
        var before = await DescribeAsync(await FindAsync(team, "plans"));
        var other = await MakeDirectoryAsync(Tree.Root, "other");
        await MoveAsync(team, "plans", other, "plans");
        var outside = await DescribeAsync(other);

        await RestoreAsync("team", then);
        Assert.That((await DescribeAsync(await FindAsync(team, "plans")), await DescribeAsync(other)),
            Is.EqualTo((before.Replace("0 2 4 4", "0 3 4 4"), outside.Replace("0 2 4 4", "0 3 4 4"))), "The unchanged team/b gains a link.");
    }

    [Test]
    public async Task A_hard_link_is_kept_or_counted_as_split([Values] bool isChanged)
    {
        var team = await MakeTeamAsync();
        var (plans, file) = (await FindAsync(team, "plans"), await FindAsync(team, "b"));
        var then = Later();
        if (isChanged) await WriteAsync(file, 0, Bytes("else"));
        else await OkAsync(Tree.Names.RemoveAsync(plans, Bytes("a"), Root));

        var restored = await RestoreAsync("team/plans", then);
        Assert.That((await FindAsync(plans, "a") == file, restored.Changes.SplitFiles), Is.EqualTo((!isChanged, isChanged ? 1 : 0)));
        Assert.That(await ReadAsync(await FindAsync(plans, "a"), 0, 9), Is.EqualTo(Bytes("text")));
    }

    [Test]
    public async Task A_file_that_keeps_one_of_its_names_keeps_its_handle(
        [Values("a", "b")] string lost, [Values("renamed", "moved out", "closed", "in a renamed directory")] string fate)
    {
        var team = await MakeDirectoryAsync(Tree.Root, "team");
        var directory = await MakeDirectoryAsync(team, "d");
        var file = await CreateAsync(directory, "a");
        await OkAsync(Tree.Names.LinkAsync(file, directory, Bytes("b"), Root));
        var (then, mode) = (Later(), (await AttributesAsync(file)).Mode);
        await MoveAsync(directory, lost, fate == "moved out" ? Tree.Root : await MakeDirectoryAsync(team, "later"), "c");
        await MoveAsync(team, "d", team, fate == "in a renamed directory" ? "e" : "d");
        if (fate == "closed") await ChmodAsync(file, 0x100);

        var restored = await RestoreAsync("team", then);
        Assert.That((await FindAsync(directory, "a"), await FindAsync(directory, "b")), Is.EqualTo((file, file)));
        Assert.That(((await AttributesAsync(file)).Mode, restored.Changes.SplitFiles), Is.EqualTo((mode, 0)));
    }

    [Test]
    public async Task A_dry_run_names_the_changes_and_makes_none()
    {
        var team = await MakeTeamAsync();
        var then = Later();
        await CreateAsync(await MakeDirectoryAsync(team, "new"), "f");
        await OkAsync(Tree.Names.RemoveAsync(team, Bytes("link"), Root));
        await WriteAsync(await FindAsync(team, "large"), 0, Bytes("x"), WriteStability.Unstable);
        await ChmodAsync(team, 0x1C0);

        var found = await RestoreAsync(new RestoreOrder("/", then) { IsDryRun = true });
        Assert.That(
            found.Changes.Paths.Select(one => $"{one.Kind} {one.Path}"),
            Is.EquivalentTo(["Changed /team", "Removed /team/new", "Removed /team/new/f", "Added /team/link", "Changed /team/large"]));
        Assert.That((found.Undo, await LookupStatusAsync(team, "new")), Is.EqualTo((0, FileStatus.Ok)));

        Assert.That((await RestoreAsync("/", then)).Changes.Paths, Is.EqualTo(found.Changes.Paths));
        Assert.That((await RestoreAsync("/", then)).Changes.Paths, Is.Empty);
    }

    [Test]
    public async Task A_directory_that_moves_back_counts_once([Values] bool isDryRun, [Values("/", "/a", "/z")] string hiddenIn)
    {
        await MakeDirectoryAsync(Tree.Root, "a");
        await CreateAsync(await MakeDirectoryAsync(Tree.Root, "d"), "f");
        await MakeDirectoryAsync(Tree.Root, "z");
        var then = Later();
        await MoveAsync(Tree.Root, "d", hiddenIn == "/" ? Tree.Root : await FindAsync(Tree.Root, hiddenIn[1..]), "e");

        var found = await RestoreAsync(new RestoreOrder("/", then) { IsDryRun = isDryRun });
        Assert.That(found.Changes.Paths, Is.EqualTo([(RestoreChange.Moved, "/d")]));
    }

    [Test]
    public async Task Permissions_that_go_back_are_named([Values] bool isDryRun)
    {
        var (team, gone) = (await MakeDirectoryAsync(Tree.Root, "team"), await MakeDirectoryAsync(Tree.Root, "gone"));
        var (kept, written, deleted) = (await CreateAsync(team, "kept"), await CreateAsync(team, "written"), await CreateAsync(team, "deleted"));
        var open = await CreateAsync(team, "open");
        await CreateAsync(team, "lost");
        var then = Later();
        foreach (var inode in new[] { team, gone, written, deleted }) await ChmodAsync(inode, 0x140);
        await SetAsync(kept, new() { Gid = 7 });
        foreach (var file in new[] { written, open }) await WriteAsync(file, 0, Bytes("x"));
        foreach (var name in new[] { "deleted", "lost" }) await OkAsync(Tree.Names.RemoveAsync(team, Bytes(name), Root));
        await RemoveAllAsync(Tree.Root, "gone");

        Assert.That((await RestoreAsync(new RestoreOrder("team", then, To: "copy") { IsDryRun = true })).Changes.Permissions, Is.Zero);
        var changes = (await RestoreAsync(new RestoreOrder("/", then) { IsDryRun = isDryRun })).Changes;
        Assert.That(changes.PermissionPaths, Is.EquivalentTo(["/team", "/team/kept", "/team/written", "/team/deleted", "/gone"]));
        Assert.That(changes.Permissions, Is.EqualTo(5));
    }

    [TestCase("Team/plans/a", "/Team")]
    [TestCase("/team/Plans/a", "/team/Plans")]
    [TestCase("team/plans/A", "/team/plans/A")]
    [TestCase("team/large/a", "/team/large")]
    [TestCase("team/link/a", "/team/link")]
    public async Task The_first_missing_name_is_told(string path, string missing)
    {
        await MakeTeamAsync();
        var result = await RestoreAsync(path, Later());
        Assert.That((result.Status, result.Missing), Is.EqualTo((FileStatus.NoEntry, missing)));
    }

    [TestCase("team/..", FileStatus.InvalidArgument)]
    [TestCase("team/../x", FileStatus.InvalidArgument)]
    [TestCase("team/a\0b", FileStatus.InvalidArgument)]
    [TestCase("team/.", FileStatus.Exists)]
    [TestCase("/", FileStatus.Exists)]
    public async Task A_copy_gets_only_a_valid_new_name(string to, FileStatus status)
    {
        await MakeTeamAsync();
        Assert.That((await RestoreAsync("team/large", Later(), to)).Status, Is.EqualTo(status));
    }

    [Test]
    public async Task Only_root_restores_away_a_served_directory()
    {
        var then = Later();
        await MakeDirectoryAsync(Tree.Root, "shared");
        Tree.Names.Roots.Replace(["shared"]);
        Assert.That((await RestoreAsync(new RestoreOrder("/", then) { IsByRoot = false })).Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That(await LookupStatusAsync(Tree.Root, "shared"), Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task A_file_that_is_closed_stays_closed_in_the_past_after_a_restore()
    {
        var team = await MakeDirectoryAsync(Tree.Root, "team");
        var file = await CreateAsync(team, "f");
        var open = Later();
        await ChmodAsync(file, 0x180);
        var closed = Later();
        await WriteAsync(file, 0, Bytes("x"));

        await RestoreAsync("team", closed);
        Assert.That(await ReadStatusAsync(Tree.History!.At(open)!, file, Alice), Is.EqualTo(FileStatus.AccessDenied));
    }

    [Test]
    public async Task The_next_owner_finishes_a_restore_that_was_killed([Range(1, 4)] int mutations, [Values] bool isCommitted)
    {
        var team = await MakeTeamAsync();
        await LimitAsync(Of(await FindAsync(team, "plans")), new(HardBytes: 5000));
        for (var i = 0; i < 500; i++) await CreateAsync(Tree.Root, $"file-{i}");
        var (then, before, count) = (Later(), await DescribeAsync(Tree.Root), await CountInodesAsync());
        for (var i = 0; i < 500; i++) await MoveAsync(Tree.Root, $"file-{i}", team, $"locked-{i}");
        await MoveAsync(team, "plans", Tree.Root, "file-0");
        var spoiled = await DescribeAsync(Tree.Root);

        var left = 1 + mutations;
        Store.Interfere = call => call != StoreCall.Execute || left-- > 0
            ? null
            : new StoreInterference(StoreOutcome.Unavailable, AfterEffect: isCommitted && left == -1);
        var killed = await RestoreAsync("/", then);
        Assert.That((killed.Status, killed.Undo > then), Is.EqualTo((FileStatus.Unavailable, true)));
        await CloseTreeAsync();
        Store.Interfere = null;
        await ReopenAsync();
        await SettleAsync();

        Assert.That((await DescribeAsync(Tree.Root), await CountInodesAsync()), Is.EqualTo((before, count)));
        Assert.That(Tree.Quotas.List().Select(one => Tree.Paths.TextOf(one.Id.Number)), Is.EqualTo(["/team/plans"]));
        Assert.That(Tree.History!.Restore.TakeResumed(), Has.Property("Status").EqualTo(FileStatus.Ok).And.Property("Undo").EqualTo(killed.Undo));
        Assert.That(Tree.Jobs.List().Single().State, Is.EqualTo(JobState.Done));
        await RestoreAsync("/", killed.Undo);
        Assert.That(await DescribeAsync(Tree.Root), Is.EqualTo(spoiled));
    }

    [Test]
    public async Task A_cancelled_restore_can_be_repeated_or_undone([Range(0, 2)] int mutations, [Values] bool isUndone)
    {
        var team = await MakeTeamAsync();
        for (var i = 0; i < 500; i++) await CreateAsync(Tree.Root, $"file-{i}");
        var (then, before) = (Later(), await DescribeAsync(Tree.Root));
        for (var i = 0; i < 500; i++) await MoveAsync(Tree.Root, $"file-{i}", team, $"locked-{i}");
        await MoveAsync(team, "plans", Tree.Root, "moved");
        await ChmodAsync(team, 0x1FF);
        var spoiled = await DescribeAsync(Tree.Root);

        CancelJobAfter(mutations);
        var cancelled = await RestoreAsync("/", then);
        await SettleAsync();
        Assert.That((cancelled.Status, Tree.Jobs.List().Single().State), Is.EqualTo((FileStatus.Cancelled, JobState.Cancelled)));
        Assert.That(Tree.Jobs.List().Single().Total, Is.InRange(1000, 1020));

        await RestoreAsync("/", isUndone ? cancelled.Undo : then);
        Assert.That(await DescribeAsync(Tree.Root), Is.EqualTo(isUndone ? spoiled : before));
    }

    [Test]
    public async Task A_restore_that_meets_full_nodes_ends_and_can_be_run_again()
    {
        var team = await MakeTeamAsync();
        var (then, before) = (Later(), await DescribeAsync(team));
        await RemoveAllAsync(Tree.Root, "team");
        var calls = 0;
        Store.Interfere = call => call == StoreCall.Execute && ++calls == 3 ? new StoreInterference(StoreOutcome.NoSpace) : null;

        var stopped = await RestoreAsync("team", then);
        await SettleAsync();
        Assert.That((stopped.Status, stopped.Undo > then), Is.EqualTo((FileStatus.NoSpace, true)));
        Assert.That(await LookupStatusAsync(Tree.Root, "team"), Is.EqualTo(FileStatus.NoEntry));
        await RestoreAsync("team", then);
        Assert.That(await DescribeAsync(team), Is.EqualTo(before));
    }
}
