using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;

namespace Gateway.Tests.FileSystem.History;

/// <summary>History is found where users look for it, and user data may have the same name.</summary>
[TestFixture]
public sealed class HistoryByNameTests : HistoryFixture
{
    [Test]
    public async Task A_file_that_is_saved_by_renaming_or_made_again_has_its_versions()
    {
        var file = await CreateAsync(Tree.Root, "plan");
        for (var version = 0; version < 6; version++)
        {
            await WriteAsync(file, 0, [(byte)version]);
            Advance(10);
            await MoveAsync(Tree.Root, "plan", Tree.Root, "old");
            await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("old"), Root));
            Advance(version % 2 * 10);
            file = await CreateAsync(Tree.Root, "new");
            await MoveAsync(Tree.Root, "new", Tree.Root, "plan");
        }

        var versions = new List<byte>();
        foreach (var past in Tree.History!.ListVersions(file, isDirectory: false, 100)!.Select(second => Tree.History.At(second)!))
            versions.AddRange(await ReadAsync(past, (await past.Directories.LookupAsync(past.Root, "plan"u8, Root)).Attributes.Inode));
        Assert.That(versions, Is.EqualTo(new byte[] { 5, 4, 3, 2, 1, 0 }));
    }

    [Test]
    public async Task A_directory_that_was_restored_or_made_again_has_its_snapshots([Values] bool isRestored)
    {
        var team = await MakeDirectoryAsync(Tree.Root, "team");
        await CreateAsync(team, "f");
        await Tree.History!.Snapshots.TakeAsync("monday", default);
        var then = Later();
        await OkAsync(Tree.Names.RemoveAsync(team, Bytes("f"), Root));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("team"), team, Root));
        if (isRestored) await RestoreAsync("team", then);
        else await MakeDirectoryAsync(Tree.Root, "team");

        var (folder, top) = await EnterAsync(Tree, await FindAsync(Tree.Root, "team"), ".snapshots");
        var (past, inode) = await EnterAsync(folder, top, "monday");
        Assert.That(await NamesAsync(folder, top), Does.Contain("monday"));
        Assert.That(await NamesAsync(past, inode), Does.Contain("f"));
    }

    [Test]
    public async Task Making_a_path_again_does_not_lead_below_a_closed_directory()
    {
        await MakeDirectoryAsync(await MakeDirectoryAsync(Tree.Root, "a", mode: 0x1C0), "b");
        await Tree.History!.Snapshots.TakeAsync("monday", default);
        await MoveAsync(Tree.Root, "a", Tree.Root, "old");

        var (folder, top) = await EnterAsync(Tree, await MakeDirectoryAsync(await MakeDirectoryAsync(Tree.Root, "a"), "b"), ".snapshots");
        Assert.That((await folder.Directories.LookupAsync(top, "monday"u8, Alice)).Status, Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task Snapshots_that_are_served_by_themselves_have_the_same_file_numbers()
    {
        var file = await CreateAsync(Tree.Root, "f");
        var found = new List<InodeAttributes> { await AttributesAsync(file) };
        foreach (var name in new[] { "mon", "tue" })
        {
            await Tree.History!.Snapshots.TakeAsync(name, default);
            var root = await RootWalk.FindAsync(Tree, PathNames.Split($".snapshots/{name}"), default);
            var handle = new byte[HandleSeal.HandleBytesMax];
            root.Tree.Handles.Seal(file, handle);
            Assert.That(Tree.TryOpenHistory(handle, out var past, out var inode), Is.True);
            found.Add((await past.Attributes.GetAsync(inode)).Attributes);
        }

        Assert.That(found.Select(one => (one.FileId, one.ChangeTime)).Distinct().Count(), Is.EqualTo(1));
        Assert.That(found.Select(one => one.FileSystemId), Is.Unique);
    }

    [TestCase("1", false, FileStatus.Stale)]
    [TestCase("1", true, FileStatus.ReadOnly)]
    [TestCase(".DS_Store", false, FileStatus.ReadOnly)]
    public async Task A_name_in_the_list_of_times_makes_it_real_where_there_is_no_past(string name, bool hasHistory, FileStatus status)
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d");
        if (hasHistory) await Tree.History!.Snapshots.TakeAsync("kept", SnapshotKind.Manual);
        var (folder, top) = await EnterAsync(Tree, directory, ".snapshots");

        Assert.That((await folder.Inodes.MakeDirectoryAsync(top, Bytes(name), default, Alice)).Status, Is.EqualTo(FileStatus.ReadOnly));
        Assert.That((await folder.Inodes.MakeDirectoryAsync(top, Bytes(name), default, Root)).Status, Is.EqualTo(status));
        Assert.That((await NamesAsync(Tree, directory)).Contains(".snapshots"), Is.EqualTo(status == FileStatus.Stale));
    }

    [Test]
    public async Task Setting_attributes_makes_it_real_and_the_past_gets_another_name()
    {
        await Tree.History!.Snapshots.TakeAsync("kept", SnapshotKind.Manual);
        Assert.That(await LookupStatusAsync(Tree.Root, ".nasgate-snapshots"), Is.EqualTo(FileStatus.NoEntry));
        var (folder, top) = await EnterAsync(Tree, Tree.Root, ".snapshots");

        Assert.That((await folder.Attributes.SetAsync(top, Mode(0x1E8), null, Root)).Status, Is.EqualTo(FileStatus.Stale));
        await CreateAsync(await FindAsync(Tree.Root, ".snapshots"), "1");
        (folder, top) = await EnterAsync(Tree, Tree.Root, ".nasgate-snapshots");
        Assert.That(await NamesAsync(folder, top), Does.Contain("kept"));
    }
}
