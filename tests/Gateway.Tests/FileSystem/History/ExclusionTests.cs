using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Slices;
using Gateway.Tests.FileSystem.Quotas;

namespace Gateway.Tests.FileSystem.History;

/// <summary>Files without history free their content at once, and nothing else loses any.</summary>
public sealed class ExclusionTests : QuotaFixture
{
    private const int Size = 40_000;
    private static readonly byte[] Content = Pattern(1, Size);

    private InodeId _cam;

    [SetUp]
    public async Task ExcludeAsync()
    {
        _cam = await MakeDirectoryAsync(Tree.Root, "cam");
        Assert.That(await ExcludeAsync(_cam, true), Is.EqualTo(ExclusionOutcome.Ok));
    }

    [TearDown]
    public void Verify() => Assert.That(Tree.History!.FindUnreadable(new HashSet<SliceId>(), null, default), Is.Empty);

    [Test]
    public async Task A_clip_is_in_no_view_by_time_and_is_freed_at_once()
    {
        var day = await MakeDirectoryAsync(_cam, "day");
        var clip = await PutAsync(_cam, "part");
        await MoveAsync(_cam, "part", day, "Clip");
        var then = Tree.History!.At(Later())!;
        await WriteAsync(clip, 0, Content);
        Assert.That(Store.LiveSlices(), Has.Count.EqualTo(1));
        Assert.That(Tree.History.ListVersions(clip, isDirectory: false, 9), Is.Empty);
        await RemoveAsync(day, "Clip");

        Assert.That(Store.LiveSlices(), Is.Empty);
        Assert.That(await NamesAsync(then, day), Has.No.Member("Clip"));
        foreach (var name in new[] { "Clip", "CLIP" })
            Assert.That((await then.Paths.WalkAsync(day, [Bytes(name)], NameMatch.IgnoreCase, null)).Status, Is.EqualTo(FileStatus.NoEntry));
        Assert.That(Tree.History.ListDeleted(day, 9).Names, Is.Empty);
        Assert.That(await NamesAsync(Tree.History.DeletedIn(day), Tree.History.DeletedIn(day).Root), Has.No.Member("Clip"));
    }

    [Test]
    public async Task A_large_file_is_freed_after_a_restart_and_leaves_no_row()
    {
        var dump = await PutAsync(_cam, "dump");
        for (var at = 1; at < ReclaimMutation.ExtentsAtOnceMax + 9; at++) await WriteAsync(dump, at * 2L * Size, Content);
        await RemoveAsync(_cam, "dump");
        Assert.That(Store.LiveSlices(), Is.Not.Empty);
        await ReopenAsync();
        Advance(1);
        await SettleAsync();

        Assert.That(Store.LiveSlices(), Is.Empty);
        using var rows = Store.OpenSnapshot();
        Assert.That(rows.TryGet(RowKeys.One(RowKeys.ExclusionPrefix, dump.Number), out _), Is.False);
    }

    [Test]
    public async Task Nobody_erases_a_history_by_way_of_an_excluded_directory([Values("move", "link", "folder", "clone", "exclude")] string way)
    {
        var work = await MakeDirectoryAsync(Tree.Root, "work");
        var (file, then) = (await PutAsync(work, "f"), Later());
        if (way == "link") await OkAsync(Tree.Names.LinkAsync(file, _cam, Bytes("f"), Root));
        if (way == "clone") await OkAsync(CloneAsync(file, await CreateAsync(_cam, "f")));
        if (way == "folder") await MoveAsync(Tree.Root, "work", _cam, "work");
        if (way == "exclude") await ExcludeAsync(work, true);
        await (way is "link" or "clone" ? RemoveAsync(work, "f") : MoveAsync(work, "f", _cam, "f"));
        await RemoveAsync(_cam, "f");

        Assert.That(await ReadAsync(Tree.History!.At(then)!, file), Is.EqualTo(Content));
        Assert.That(Tree.History.ListDeleted(_cam, 9).Names, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_clip_has_a_history_from_the_moment_that_it_is_no_longer_excluded([Values] bool isMoved)
    {
        var day = await MakeDirectoryAsync(_cam, "day");
        var clip = await PutAsync(day, "clip");
        await (isMoved ? MoveAsync(_cam, "day", Tree.Root, "day") : ExcludeAsync(_cam, false));
        var then = Tree.History!.At(Later())!;
        await (isMoved ? MoveAsync(Tree.Root, "day", _cam, "day") : ExcludeAsync(_cam, true));
        await RemoveAsync(day, "clip");

        Assert.That(await NamesAsync(then, day), Has.Member("clip"));
        Assert.That(await ReadAsync(then, clip), Is.EqualTo(Content));
    }

    [Test]
    public async Task A_snapshot_holds_its_clips_and_no_later_ones()
    {
        await PutAsync(_cam, "held");
        await Tree.History!.Snapshots.TakeAsync("s", SnapshotKind.Manual);
        await PutAsync(_cam, "later");
        await RemoveAsync(_cam, "held");
        await RemoveAsync(_cam, "later");
        Assert.That(Store.LiveSlices(), Has.Count.EqualTo(1));

        await RestoreAsync(new RestoreOrder("/cam", null, "s"));
        Assert.That(await ReadAsync(Tree, await FindAsync(_cam, "held")), Is.EqualTo(Content));
    }

    [Test]
    public async Task A_restore_leaves_what_its_undo_could_not_return()
    {
        var (first, second) = (await MakeDirectoryAsync(_cam, "first"), await MakeDirectoryAsync(_cam, "second"));
        var (image, moved) = (await PutAsync(_cam, "image"), await PutAsync(first, "moved"));
        await Tree.History!.Snapshots.TakeAsync("s", SnapshotKind.Manual);
        await WriteAsync(image, 0, Pattern(2, Size));
        await MoveAsync(first, "moved", second, "moved");
        await PutAsync(Tree.Root, "ordinary");

        var changes = (await RestoreAsync(new RestoreOrder("/", null, "s"))).Changes;

        Assert.That((changes.Skipped, changes.CountOf(RestoreChange.Removed)), Is.EqualTo((2, 1)));
        Assert.That((await FindAsync(_cam, "image"), await FindAsync(second, "moved")), Is.EqualTo((image, moved)));
    }

    [Test]
    public async Task A_clip_that_was_moved_to_safety_outlasts_a_restore_to_its_time()
    {
        var (clip, then) = (await PutAsync(_cam, "burglar"), Later());
        var keep = await MakeDirectoryAsync(Tree.Root, "keep");
        await MoveAsync(_cam, "burglar", keep, "burglar");
        await PutAsync(keep, "later");

        Assert.That((await RestoreAsync("/", then)).Changes.Paths, Is.EqualTo(new[] { (RestoreChange.Removed, "/keep/later") }));
        Assert.That(await FindAsync(await FindAsync(Tree.Root, "keep"), "burglar"), Is.EqualTo(clip));
    }

    [Test]
    public async Task A_restored_directory_is_excluded_if_it_was_when_it_was_deleted([Values] bool wasExcluded)
    {
        var then = Later();
        await ExcludeAsync(_cam, wasExcluded);
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("cam"), _cam, Root));
        Assert.That(Tree.History!.ListExcluded(), Is.Empty);

        await RestoreAsync("/cam", then);
        Assert.That(Tree.History.ListExcluded(), Has.Count.EqualTo(wasExcluded ? 1 : 0));
    }

    [Test]
    public async Task The_number_of_directories_is_limited_and_a_removed_one_does_not_count()
    {
        for (var count = 1; count < ExclusionRows.DirectoriesMax; count++)
            Assert.That(await ExcludeAsync(await MakeDirectoryAsync(Tree.Root, $"d{count}"), true), Is.EqualTo(ExclusionOutcome.Ok));
        var further = await MakeDirectoryAsync(Tree.Root, "further");
        Assert.That(await ExcludeAsync(further, true), Is.EqualTo(ExclusionOutcome.TooMany));

        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("cam"), _cam, Root));
        Assert.That(await ExcludeAsync(further, true), Is.EqualTo(ExclusionOutcome.Ok));
    }

    [Test]
    public async Task What_a_view_has_shown_stays_readable_and_no_restore_loses_a_file([Range(1, 24)] int seed)
    {
        await MoveAsync(Tree.Root, "cam", Tree.Root, "n0");
        var (random, views) = (new Random(seed), new List<(RestoreOrder Order, FileTree Tree, List<string> Files)>());
        for (var round = 1; round <= 30; round++)
        {
            for (var step = 0; step < 10; step++) await ChangeAsync(random);
            await SettleAsync();
            var present = await ReadAllAsync(Tree, Tree.Root);
            var order = random.Next(8) == 0 ? new RestoreOrder("/", null, $"s{round}") : new RestoreOrder("/", Later());
            if (order.Snapshot is { } name) await Tree.History!.Snapshots.TakeAsync(name, SnapshotKind.Manual);
            var view = (order.Second is { } second ? Tree.History!.At(second) : Tree.History!.Find(Bytes(order.Snapshot!)))!;
            views.Add((order, view, await ReadAllAsync(view, view.Root)));
            Assert.That(views[^1].Files, order.Second is null ? Is.EquivalentTo(present) : Is.SubsetOf(present));
            Advance(1);
            if (round % 7 != 0) continue;

            var restored = await RestoreAsync(views[random.Next(views.Count)].Order);
            Assert.That(restored.Status, Is.EqualTo(FileStatus.Ok));
            await SettleAsync();
            var undo = Tree.History.At(restored.Undo)!;
            Assert.That(present.Except(await ReadAllAsync(undo, undo.Root)).Except(await ReadAllAsync(Tree, Tree.Root)), Is.Empty);
            Advance(1);
        }

        foreach (var (order, view, files) in views) Assert.That(await ReadAllAsync(view, view.Root), Is.EqualTo(files), $"{order}");
    }

    private static async Task<List<string>> ReadAllAsync(FileTree tree, InodeId directory)
    {
        List<string> files = [];
        foreach (var name in (await NamesAsync(tree, directory)).Except([".", ".."]))
        {
            var found = (await tree.Directories.LookupAsync(directory, Bytes(name), Root)).Attributes;
            if (found.Type == InodeType.Directory) files.AddRange((await ReadAllAsync(tree, found.Inode)).Select(file => $"{name}/{file}"));
            else files.Add($"{name} {Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(await ReadAsync(tree, found.Inode)))}");
        }

        return files;
    }

    private async Task ChangeAsync(Random random)
    {
        var ((directory, name), (other, otherName)) = (await PickAsync(random), await PickAsync(random));
        var kind = random.Next(20);
        if (kind >= 14) await Tree.Inodes.CreateAsync(directory, name, CreateMode.Guarded, default, 0, Root);
        var found = (await Tree.Directories.LookupAsync(directory, name, Root)).Attributes.Inode;
        await (kind switch
        {
            < 3 => Tree.Inodes.MakeDirectoryAsync(directory, name, default, Root).AsTask(),
            3 => Tree.Names.LinkAsync(found, other, otherName, Root).AsTask(),
            < 8 => Tree.Names.RenameAsync(directory, name, other, otherName, Root).AsTask(),
            < 12 => Tree.Names.RemoveAsync(directory, name, found, Root).AsTask(),
            < 14 => ExcludeAsync(directory, random.Next(4) != 0),
            14 => CloneAsync((await Tree.Directories.LookupAsync(other, otherName, Root)).Attributes.Inode, found).AsTask(),
            _ => (Task)WriteAsync(found, random.Next(2) * 9, Pattern(random.Next(), random.Next(4) == 0 ? 9000 : Size)),
        });
    }

    private ValueTask<FileStatus> CloneAsync(InodeId from, InodeId to) => Tree.Ranges.CloneAsync(from, 0, to, 0, Size, Root, DataAccess.OwnerOverride);

    private async Task<ExclusionOutcome> ExcludeAsync(InodeId directory, bool excludes) => (await Tree.History!.ExcludeAsync(directory, excludes)).Outcome;

    private async Task<InodeId> PutAsync(InodeId directory, string name)
    {
        var file = await CreateAsync(directory, name);
        await WriteAsync(file, 0, Content);
        return file;
    }

    private async Task RemoveAsync(InodeId directory, string name)
    {
        Advance(1);
        await OkAsync(Tree.Names.RemoveAsync(directory, Bytes(name), Root));
    }
}
