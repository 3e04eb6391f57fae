using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Locks;
using Gateway.FileSystem.Opens.Leased;
using Gateway.FileSystem.Restores;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;
using Gateway.Tests.FileSystem.Opens;

namespace Gateway.Tests.FileSystem.Changes;

/// <summary>Opens begin or end while one mutation that removes several files is being committed.</summary>
[TestFixture(Remover.Restore)]
[TestFixture(Remover.DetachedTrees)]
public sealed class PendingRemovalsTests(PendingRemovalsTests.Remover remover) : OpenFixture
{
    private static readonly string[] FileNames = ["a", "b"];
    private static readonly OpenWish Wish = new(1, new LockOwner([4], []), ShareAccess.Write, ShareAccess.None);

    private InodeId _directory;
    private InodeId[] _files = [];

    public enum Remover
    {
        Restore,
        DetachedTrees,
    }

    private LeasedOpens Opens => Tree.Opens.Leased.Opens;

    [SetUp]
    public async Task MakeFiles()
    {
        _directory = await MakeDirectoryAsync(Tree.Root, "d", mode: 0x1FF);
        _files = [await CreateAsync(_directory, FileNames[0], Alice), await CreateAsync(_directory, FileNames[1], Alice)];
        if (remover == Remover.DetachedTrees) await Store.ExecuteAsync(new RowsMutation(Detach));
    }

    [Test]
    public async Task AnOpenThatBeginsGetsNoRemovedFile()
    {
        var removing = BeginRemoval();
        var opening = Opens.ReserveAsync(_files[0], Wish, default).AsTask();
        Store.ReleaseCommits();
        await removing;

        Assert.That(((await opening).Status, Tree.Opens.IsOpen(_files[0])), Is.EqualTo((FileStatus.Stale, false)));
    }

    [Test]
    public async Task OpensThatEndLeaveNoFileBehind()
    {
        var numbers = new List<ulong>();
        foreach (var file in _files) numbers.Add(Opens.TryConfirm((await Opens.ReserveAsync(file, Wish, default)).Reserved!)!.Value.Number);

        var removing = BeginRemoval();
        foreach (var (file, number) in _files.Zip(numbers)) Assert.That(await Opens.CloseAsync(file, 1, number), Is.EqualTo(FileStatus.Ok));
        Store.ReleaseCommits();
        await removing;

        foreach (var file in _files) Assert.That((await Tree.Attributes.GetAsync(file)).Status, Is.EqualTo(FileStatus.Stale));
    }

    private Task<ChangeResult> BeginRemoval()
    {
        var volume = Tree.Mutations.Volume;
        TreeMutation removal = remover == Remover.Restore
            ? new RestoreMutation(volume, [.. FileNames.Zip(_files, UnlinkOf)], new RestoredOpens(Tree.Opens))
            : new RemoveDetachedMutation(volume, _directory);
        Store.HoldCommits();
        var removing = Tree.Mutations.RunAsync(removal, default).AsTask();
        Assert.That(_files.All(Tree.Opens.Removals.Contains), "The mutation has run.");
        return removing;
    }

    private RestoreStep.Unlink UnlinkOf(string name, InodeId file)
    {
        using var rows = Store.OpenSnapshot();
        var place = new RestorePlace(new RestoreJob(default, 0, 0, _directory.Number, $"/d/{name}", IsCopy: false));
        return new RestoreStep.Unlink(place, new PresentInode(file.Number, InodeVersion.Read(rows, file.Number)!, 0));
    }

    private void Detach(MutationContext rows)
    {
        InodeRows.TryGet(rows, Tree.Root, out var root);
        InodeRows.TryGet(rows, _directory, out var directory);
        InodeRows.TryGetLink(rows, Tree.Root.Number, "d"u8, out var link);
        InodeRows.Unlink(rows, Tree.Root.Number, ref root, "d"u8, link);
        root.Links--;
        InodeRows.Put(rows, Tree.Root.Number, root);
        UnnamedInodes.Keep(rows, _directory.Number, ref directory);
    }
}
