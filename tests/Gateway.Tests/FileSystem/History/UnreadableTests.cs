using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.History;

/// <summary>Files whose content is gone or damaged are named, with the snapshots that have them.</summary>
public sealed class UnreadableTests : HistoryFixture
{
    [Test]
    public async Task A_freed_slice_is_found_in_the_snapshots_that_need_it_and_in_the_window()
    {
        await TakeAsync("before");
        var slice = await PutAsync(await MakeDirectoryAsync(Tree.Root, "old"), "b");
        await PutAsync(Tree.Root, "intact");
        await TakeAsync("first");
        await MoveAsync(Tree.Root, "old", Tree.Root, "moved");
        await TakeAsync("second");
        await RemoveAsync(await FindAsync(Tree.Root, "moved"), "b");
        await TakeAsync("after");
        Assert.That(Find(), Is.Empty);

        await FreeAsync(slice);
        Assert.That(Find(), Is.EquivalentTo(new[] { "snapshot first /old/b freed", "snapshot second /moved/b freed", "history /old/b freed" }));
        await EmptyWindowAsync();
        Assert.That(Find(), Is.EquivalentTo(new[] { "snapshot first /old/b freed", "snapshot second /moved/b freed" }));
    }

    [Test]
    public async Task What_no_view_needs_may_be_gone()
    {
        await TakeAsync("before");
        var slice = await PutAsync(Tree.Root, "f");
        await RemoveAsync(Tree.Root, "f");
        await TakeAsync("after");
        await EmptyWindowAsync();
        await FreeAsync(slice);
        Assert.That(Find(), Is.Empty);
    }

    [Test]
    public async Task A_present_file_is_named_also_in_its_snapshots([Values] bool isFreed)
    {
        await TakeAsync("before");
        var slice = await PutAsync(Tree.Root, "f");
        await PutAsync(Tree.Root, "intact");
        await TakeAsync("with");
        if (isFreed) await FreeAsync(slice);

        SliceId[] unreadable = isFreed ? [] : [slice.Id];
        var cause = isFreed ? "freed" : "damaged";
        Assert.That(Find(unreadable), Is.EqualTo(new[] { $"current files /f {cause}", $"snapshot with /f {cause}" }));
        Assert.That(Find(unreadable, await FindAsync(Tree.Root, "f")), Is.EqualTo(new[] { $"current files /f {cause}" }));
        Assert.That(Find(unreadable, await FindAsync(Tree.Root, "intact")), Is.Empty);
    }

    [Test]
    public async Task Missing_old_values_are_reported()
    {
        await TakeAsync("kept");
        Store.Interfere = call => call == StoreCall.OpenHistory ? new StoreInterference(StoreOutcome.Unavailable) : null;
        Assert.That(Find(), Is.EqualTo(new[] { "snapshot kept  damaged", "history  damaged" }));
    }

    [Test]
    public async Task Every_snapshot_is_named_however_many_files_are_affected()
    {
        const int files = 26, snapshots = 40;
        var slices = new List<SliceId>();
        for (var file = 0; file < files; file++) slices.Add((await PutAsync(Tree.Root, $"f{file}")).Id);
        for (var at = 0; at < snapshots; at++) await TakeAsync($"s{at}");
        slices.Add((await PutAsync(Tree.Root, "late")).Id);
        await TakeAsync("late");
        for (var file = 0; file < files; file++) await RemoveAsync(Tree.Root, $"f{file}");
        slices.Add((await PutAsync(Tree.Root, "last")).Id);
        await TakeAsync("last");
        await RemoveAsync(Tree.Root, "late");
        await RemoveAsync(Tree.Root, "last");

        var found = Find([.. slices]);
        Assert.That(found, Has.Count.InRange(UnreadableSearch.FilesMax, UnreadableSearch.FilesMax + 2));
        Assert.That(found, Has.Some.StartsWith("snapshot last "));
    }

    [Test]
    public async Task A_snapshot_with_a_raised_mark_is_searched_in_the_background()
    {
        var slice = await PutAsync(Tree.Root, "f");
        await TakeAsync("old");
        await RemoveAsync(Tree.Root, "f");
        await FreeAsync(slice);
        var raised = Tree.History!.Snapshots.List().Single() with { Mark = new SliceId(Store.Epoch + 1, 0) };
        await Store.ExecuteAsync(new SystemRowChange().Put(Snapshot.KeyOf("old"), raised.ToValue()));

        await ReopenAsync();
        await Tree.RunBackgroundRoundAsync();
        Assert.That(Tree.History!.Losses.List(), Is.EqualTo(new[] { "old" }));
        await Tree.History.Snapshots.DeleteAsync("old");
        await TakeAsync("old");
        Assert.That(Tree.History.Losses.List(), Is.Empty);
    }

    private List<string> Find(SliceId[]? unreadable = null, InodeId? only = null) =>
    [
        .. Tree.History!.FindUnreadable((unreadable ?? []).ToHashSet(), only is { } inode ? [inode.Number] : null, default)
            .Select(file => $"{file.Place} {file.Path} {(file.IsFreed ? "freed" : "damaged")}"),
    ];

    private async Task<SliceRef> PutAsync(InodeId directory, string name)
    {
        var known = Store.LiveSlices();
        await WriteAsync(await CreateAsync(directory, name), 0, Pattern(1, 40_000));
        await Tree.FlushAsync();
        Advance(1);
        return Store.LiveSlices().Except(known).Single();
    }

    private async Task TakeAsync(string name)
    {
        Assert.That((await Tree.History!.Snapshots.TakeAsync(name, SnapshotKind.Manual)).Status, Is.EqualTo(FileStatus.Ok));
        Advance(1);
    }

    private async Task RemoveAsync(InodeId directory, string name)
    {
        await OkAsync(Tree.Names.RemoveAsync(directory, Bytes(name), Root));
        Advance(1);
    }

    private async Task FreeAsync(SliceRef slice) => await Store.ExecuteAsync(new Free(slice));

    private sealed class Free(SliceRef slice) : SystemMutation
    {
        public override void Execute(MutationContext context) => context.Discard(slice);
    }
}
