using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.History;

/// <summary>What was deleted in a directory, in its <c>.snapshots/deleted</c>.</summary>
[TestFixture]
public sealed class DeletedFolderTests : HistoryFixture
{
    private InodeId _team;

    [SetUp]
    public async Task MakeTeam()
    {
        _team = await MakeDirectoryAsync(Tree.Root, "team");
        Later();
    }

    [Test]
    public async Task Files_are_there_as_they_last_were()
    {
        Assert.That(await DeletedAsync(), Is.Empty);
        foreach (var name in new[] { "gone", "again", "twice", "moved", "kept" }) await WriteAsync(await CreateAsync(_team, name), 0, Bytes("first"));
        Later();
        await WriteAsync(await FindAsync(_team, "gone"), 0, Bytes("other"));
        foreach (var name in new[] { "again", "twice" }) await RemoveAsync(_team, name);
        Later();
        foreach (var name in new[] { "again", "twice" }) await WriteAsync(await CreateAsync(_team, name), 0, Bytes("second"));
        await OkAsync(Tree.Names.RenameAsync(_team, "moved"u8.ToArray(), Tree.Root, "moved"u8.ToArray(), Root));
        Later();
        foreach (var name in new[] { "twice", "gone" }) await RemoveAsync(_team, name);

        // In the same second already.
        Assert.That(await DeletedAsync(), Is.EqualTo(new[] { "gone", "twice" }));
        Assert.That((await ReadDeletedAsync("gone"), await ReadDeletedAsync("twice")), Is.EqualTo(("other", "second")));
        foreach (var name in new[] { "again", "moved", "kept", "never" }) Assert.That(await DeletedStatusAsync(name), Is.EqualTo(FileStatus.NoEntry), name);

        // What was moved and then deleted elsewhere counts, as in the command.
        Later();
        await RemoveAsync(Tree.Root, "moved");
        Assert.That(await DeletedAsync(), Is.EquivalentTo(new[] { "gone", "twice", "moved" }));
        Assert.That(Tree.History!.ListDeleted(_team, 10).Names.Select(one => (Text(one.Name), one.Size)),
            Is.EquivalentTo(new[] { ("gone", 5L), ("twice", 6L), ("moved", 5L) }));
    }

    [Test]
    public async Task A_directory_has_what_was_in_it_before_it_was_emptied()
    {
        var plans = await MakeDirectoryAsync(_team, "plans");
        var old = await MakeDirectoryAsync(plans, "old");
        await CreateAsync(plans, "long-gone");
        foreach (var name in new[] { "a", "b", "draft" }) await WriteAsync(await CreateAsync(plans, name), 0, Bytes(name));
        await WriteAsync(await CreateAsync(old, "c"), 0, Bytes("c"));
        Later();
        await RemoveAsync(plans, "long-gone");
        Later();
        await OkAsync(Tree.Names.LinkAsync(await FindAsync(plans, "b"), plans, "new"u8.ToArray(), Root));
        await OkAsync(Tree.Names.LinkAsync(await FindAsync(plans, "b"), Tree.Root, "elsewhere"u8.ToArray(), Root));
        Later();
        await OkAsync(Tree.Names.RenameAsync(plans, "draft"u8.ToArray(), plans, "final"u8.ToArray(), Root));
        Later();
        await WriteAsync(await FindAsync(plans, "a"), 0, Bytes("A"));

        // rm -r takes a while, and another program has a file open.
        var before = Later();
        foreach (var (directory, name) in new[] { (old, "c"), (plans, "old"), (plans, "b"), (plans, "a") })
        {
            Later();
            await RemoveAsync(directory, name);
        }

        await OkAsync(Tree.Names.RenameAsync(plans, "final"u8.ToArray(), plans, ".nfs1"u8.ToArray(), Root));
        foreach (var (directory, name) in new[] { (plans, "new"), (plans, ".nfs1"), (_team, "plans") })
        {
            Later();
            await RemoveAsync(directory, name);
        }

        Assert.That(await DeletedAsync(), Is.EqualTo(new[] { "plans" }));
        Assert.That(Tree.History!.ListDeleted(_team, 10).Names.Single().Second, Is.EqualTo(before + 1), "the time that brings all back");
        Assert.That(await DeletedAsync("plans"), Is.EquivalentTo(new[] { "old", "a", "b", "new", ".nfs1" }));
        Assert.That(await DeletedAsync("plans", "old"), Is.EqualTo(new[] { "c" }));
        Assert.That(await ReadDeletedAsync("plans", "a"), Is.EqualTo("A"));
        Assert.That(await ReadDeletedAsync("plans", ".nfs1"), Is.EqualTo("draft"));
        Assert.That(await ReadDeletedAsync("plans", "old", "c"), Is.EqualTo("c"));
    }

    [Test]
    public async Task A_directory_that_was_renamed_before_is_there_under_both_names()
    {
        var plans = await MakeDirectoryAsync(_team, "plans");
        await CreateAsync(plans, "a");
        Later();
        await OkAsync(Tree.Names.RenameAsync(_team, "plans"u8.ToArray(), _team, "old"u8.ToArray(), Root));
        await CreateAsync(plans, "b");
        Later();
        foreach (var name in new[] { "a", "b" }) await RemoveAsync(plans, name);
        Later();
        await RemoveAsync(_team, "old");

        Assert.That(await DeletedAsync(), Is.EqualTo(new[] { "plans", "old" }));
        Assert.That(await DeletedAsync("plans"), Is.EqualTo(new[] { "a" }));
        Assert.That(await DeletedAsync("old"), Is.EquivalentTo(new[] { "a", "b" }));
        var found = new[] { await FindDeletedAsync("plans"), await FindDeletedAsync("old") };
        Assert.That(found.Select(one => one.FileId), Is.Unique);
        Assert.That(found.Select(HandleOf), Is.Unique);
    }

    [Test]
    public async Task Handles_are_good_on_another_gateway()
    {
        var plans = await MakeDirectoryAsync(_team, "plans");
        await WriteAsync(await CreateAsync(plans, "a"), 0, Bytes("text"));
        Later();
        await RemoveAsync(plans, "a");
        Later();
        await RemoveAsync(_team, "plans");
        var paths = new string[][] { [], ["plans"], ["plans", "a"] };
        var before = new List<InodeAttributes>();
        foreach (var path in paths) before.Add(await FindDeletedAsync(path));

        await CloseTreeAsync();
        await ReopenAsync();
        Advance(5000);
        foreach (var (path, known) in paths.Zip(before))
        {
            var handle = Convert.FromHexString(HandleOf(known));
            Assert.That(Tree.TryOpenHistory(handle, out var tree, out var inode));
            var shown = (await tree.Attributes.GetAsync(inode)).Attributes;
            Assert.That(shown, Is.EqualTo(known with { Into = null }), "The same attributes, by the handle.");
            Assert.That(HandleOf(await FindDeletedAsync(path)), Is.EqualTo(HandleOf(known)));
            if (path.Length == 2) Assert.That(await ReadAsync(tree, inode), Is.EqualTo(Bytes("text")));
        }
    }

    [Test]
    public async Task A_listing_goes_on_where_it_was_while_more_is_deleted()
    {
        for (var i = 0; i < 20; i++) await CreateAsync(_team, $"f{i:00}");
        Later();
        for (var i = 0; i < 20; i += 2) await RemoveAsync(_team, $"f{i:00}");
        var seen = new List<string>();
        var cookie = 0ul;
        for (var end = false; !end;)
        {
            var (tree, inode) = await EnterDeletedAsync();
            var visitor = new NameVisitor(3, attributes: true);
            var read = await tree.Directories.ListAsync(inode, cookie, visitor, Root);
            Assert.That(read.Status, Is.EqualTo(FileStatus.Ok));
            end = read.EndOfDirectory;
            seen.AddRange(visitor.Names.Select(name => name.Name));
            if (visitor.Names.Count > 0) cookie = visitor.Names[^1].Cookie;
            Later();
            if (seen.Count == 6) await RemoveAsync(_team, "f01");
            if (seen.Count == 9) await RemoveAsync(_team, "f19");
        }

        Assert.That(seen, Is.EqualTo(Enumerable.Range(0, 10).Select(i => $"f{2 * i:00}").Prepend("..").Prepend(".").Append("f19")));
    }

    [Test]
    public async Task Its_times_change_with_its_content_only()
    {
        await CreateAsync(_team, "a");
        await CreateAsync(_team, "b");
        Later();
        await RemoveAsync(_team, "a");
        var first = await TimesAsync();
        Advance(4000);
        await CreateAsync(_team, "c");
        await CreateAsync(Tree.Root, "d");
        Assert.That(await TimesAsync(), Is.EqualTo(first));
        await RemoveAsync(_team, "b");
        Assert.That(await TimesAsync(), Is.Not.EqualTo(first));
        Later();
        await CreateAsync(_team, "b");
        Assert.That(await TimesAsync(), Is.EqualTo(first), "The name is there again.");

        async Task<(Timestamp, Timestamp)> TimesAsync()
        {
            var found = await FindDeletedAsync();
            return (found.ModifyTime, found.ChangeTime);
        }
    }

    [Test]
    public async Task Nobody_reads_there_what_was_closed_to_him()
    {
        await CreateAsync(_team, "open");
        await CreateAsync(_team, "closed", mode: 0x180);
        var inner = await MakeDirectoryAsync(_team, "inner", mode: 0x1C0);
        await CreateAsync(inner, "file");
        Later();
        await RemoveAsync(inner, "file");
        foreach (var name in new[] { "open", "closed", "inner" }) await RemoveAsync(_team, name);

        var (open, closed) = (await FindDeletedAsync("open"), await FindDeletedAsync("closed"));
        Assert.That(await ReadStatusAsync(FileTree.Of(open)!, open.Inode, Alice), Is.EqualTo(FileStatus.Ok));
        Assert.That(await ReadStatusAsync(FileTree.Of(closed)!, closed.Inode, Alice), Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(await ListStatusAsync("inner"), Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(await ListStatusAsync(), Is.EqualTo(FileStatus.Ok));
        await OkAsync(Tree.Attributes.SetAsync(_team, Mode(0x1C0), null, Root));
        Assert.That(await ListStatusAsync(), Is.EqualTo(FileStatus.AccessDenied));

        async Task<FileStatus> ListStatusAsync(params string[] path)
        {
            var (tree, inode) = await EnterDeletedAsync(path);
            return (await tree.Directories.ListAsync(inode, 0, new NameVisitor(100), Alice)).Status;
        }
    }

    [Test]
    public async Task Nothing_can_be_changed_there()
    {
        await CreateAsync(_team, "a");
        Later();
        await RemoveAsync(_team, "a");
        var (tree, inode) = await EnterDeletedAsync();
        Assert.That((await tree.Names.RemoveAsync(inode, "a"u8.ToArray(), Root)).Status, Is.EqualTo(FileStatus.ReadOnly));
        Assert.That((await tree.Inodes.MakeDirectoryAsync(inode, "b"u8.ToArray(), Mode(0x1ED), Root)).Status, Is.EqualTo(FileStatus.ReadOnly));
    }

    [Test]
    public async Task What_cannot_be_read_yet_is_read_later()
    {
        await CreateAsync(_team, "a");
        Later();
        await RemoveAsync(_team, "a");
        Store.Interfere = call => call == StoreCall.OpenHistory ? new StoreInterference(StoreOutcome.Unavailable) : null;
        var (tree, inode) = await EnterDeletedAsync();
        Assert.That((await tree.Directories.ListAsync(inode, 0, new NameVisitor(9), Root)).Status, Is.EqualTo(FileStatus.Unavailable));
        Store.Interfere = null;
        Assert.That(await DeletedAsync(), Is.EqualTo(new[] { "a" }));
    }

    [Test]
    public async Task What_the_history_does_not_reach_any_more_is_gone()
    {
        await MakeDirectoryAsync(_team, "plans");
        await CreateAsync(_team, "a");
        Later();
        foreach (var name in new[] { "plans", "a" }) await RemoveAsync(_team, name);
        Later();
        var found = new[] { await FindDeletedAsync("a"), await FindDeletedAsync("plans") };

        // The history begins again.
        await OkAsync(Tree.History!.KeepAsync(null));
        await OkAsync(Tree.History!.KeepAsync(TimeSpan.FromDays(7)));
        Later();
        await CreateAsync(_team, "b");
        Later();
        await RemoveAsync(_team, "b");
        Assert.That(await DeletedAsync(), Is.EqualTo(new[] { "b" }));
        foreach (var one in found)
        {
            Assert.That(Tree.TryOpenHistory(Convert.FromHexString(HandleOf(one)), out var tree, out var inode));
            Assert.That((await tree.Attributes.GetAsync(inode)).Status, Is.EqualTo(FileStatus.Stale));
        }
    }

    [Test]
    public async Task A_snapshot_of_the_name_is_left_to_the_commands()
    {
        Assert.That(SnapshotName.Check("Deleted"), Does.Contain("another name"));
        await CreateAsync(_team, "a");
        Assert.That((await Tree.History!.Snapshots.TakeAsync("Deleted", SnapshotKind.Manual)).Status, Is.EqualTo(FileStatus.Ok));
        Later();
        await RemoveAsync(_team, "a");

        var (times, top) = await EnterAsync(Tree, _team, ".snapshots");
        Assert.That(await NamesAsync(times, top), Is.EqualTo(new[] { ".", "..", "deleted" }));
        Assert.That(await DeletedAsync(), Is.EqualTo(new[] { "a" }));
        Assert.That(Tree.History!.Snapshots.Find("deleted"u8), Is.Not.Null);
        Assert.That(await Tree.History!.Snapshots.DeleteAsync("Deleted"), Is.EqualTo(FileStatus.Ok));
    }

    private static string Text(ReadOnlyMemory<byte> name) => System.Text.Encoding.UTF8.GetString(name.Span);

    private static string HandleOf(InodeAttributes found)
    {
        var handle = new byte[HandleSeal.HandleBytesMax];
        return Convert.ToHexString(handle.AsSpan(0, found.Into!.Handles.Seal(found.Inode, handle)));
    }

    private async Task RemoveAsync(InodeId directory, string name)
    {
        var isDirectory = (await AttributesAsync(await FindAsync(directory, name))).Type == InodeType.Directory;
        await OkAsync(isDirectory
            ? Tree.Names.RemoveDirectoryAsync(directory, Bytes(name), Root)
            : Tree.Names.RemoveAsync(directory, Bytes(name), Root));
    }

    private async Task<InodeAttributes> FindDeletedAsync(params string[] path)
    {
        var (tree, inode) = await EnterAsync(Tree, _team, ".snapshots");
        var found = default(InodeAttributes);
        foreach (var name in path.Prepend("deleted"))
        {
            var looked = await tree.Directories.LookupAsync(inode, Bytes(name), Root);
            Assert.That(looked.Status, Is.EqualTo(FileStatus.Ok), name);
            found = looked.Attributes with { Into = looked.Attributes.Into ?? tree };
            (tree, inode) = (FileTree.Of(found)!, found.Inode);
        }

        return found;
    }

    private async Task<(FileTree Tree, InodeId Inode)> EnterDeletedAsync(params string[] path)
    {
        var found = await FindDeletedAsync(path);
        return (FileTree.Of(found)!, found.Inode);
    }

    private async Task<IEnumerable<string>> DeletedAsync(params string[] path)
    {
        var (tree, inode) = await EnterDeletedAsync(path);
        return (await NamesAsync(tree, inode)).Skip(2);
    }

    private async Task<string> ReadDeletedAsync(params string[] path)
    {
        var (tree, inode) = await EnterDeletedAsync(path);
        return Text(await ReadAsync(tree, inode));
    }

    private async Task<FileStatus> DeletedStatusAsync(string name)
    {
        var (tree, inode) = await EnterDeletedAsync();
        return (await tree.Directories.LookupAsync(inode, Bytes(name), Root)).Status;
    }
}
