using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Replication.Store;

namespace Gateway.Tests.FileSystem.History;

/// <summary>Files as they were earlier, found by names that begin at <c>.snapshots</c>.</summary>
[TestFixture]
public sealed class HistoryTreeTests : HistoryFixture
{
    [Test]
    public async Task A_tree_of_the_past_has_the_files_of_then()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "team");
        var file = await CreateAsync(directory, "plan");
        await WriteAsync(file, 0, Bytes("first"));
        await Tree.Links.SetAsync(await CreateAsync(directory, "link"), Bytes("plan"), Root);
        var then = Later();

        await WriteAsync(file, 0, Bytes("other"));
        await OkAsync(Tree.Attributes.SetAsync(file, Mode(0x180), null, Root));
        await OkAsync(Tree.Names.RenameAsync(directory, "plan"u8.ToArray(), Tree.Root, "renamed"u8.ToArray(), Root));
        await OkAsync(Tree.Names.RemoveAsync(directory, "link"u8.ToArray(), Root));
        var later = Later();
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "renamed"u8.ToArray(), Root));
        Later();

        var past = Tree.History!.At(then)!;
        var found = (await past.Directories.LookupAsync(directory, "plan"u8, Root)).Attributes;
        Assert.That((found.Inode, found.Mode, found.Size), Is.EqualTo((file, 0x1A4u, 5L)));
        Assert.That(await ReadAsync(past, file), Is.EqualTo(Bytes("first")));
        Assert.That(await NamesAsync(past, directory), Is.EqualTo(new[] { ".", "..", "plan", "link" }));
        var link = (await past.Directories.LookupAsync(directory, "link"u8, Root)).Attributes.Inode;
        Assert.That((await past.Links.ReadAsync(link, Root)).Target.ToArray(), Is.EqualTo(Bytes("plan")));

        Assert.That(await ReadAsync(Tree.History!.At(later)!, file), Is.EqualTo(Bytes("other")));
        Assert.That(await LookupStatusAsync(Tree.Root, "renamed"), Is.EqualTo(FileStatus.NoEntry));
    }

    [Test]
    public async Task Moving_content_into_slices_does_not_change_the_past()
    {
        var file = await CreateAsync(Tree.Root, "f");
        var (first, second) = (Pattern(1, 20_000), Pattern(2, 20_000));
        await WriteAsync(file, 0, first);
        var before = Later();
        await WriteAsync(file, 0, second);
        var then = Later();
        Advance(10);
        await Tree.RunBackgroundRoundAsync();
        var after = Later();
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "f"u8.ToArray(), Root));
        Later();

        Assert.That(await ReadAsync(Tree.History!.At(before)!, file), Is.EqualTo(first));
        Assert.That(await ReadAsync(Tree.History!.At(then)!, file), Is.EqualTo(second));
        Assert.That(await ReadAsync(Tree.History!.At(after)!, file), Is.EqualTo(second));
    }

    [Test]
    public async Task Every_directory_has_its_times()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "team");
        await CreateAsync(directory, "a");
        var then = Later();
        await CreateAsync(directory, "b");
        Advance(3600);
        await CreateAsync(directory, "c");
        Advance(3600);

        Assert.That(await NamesAsync(Tree, directory), Does.Not.Contain(".snapshots"));
        var (folder, top) = await EnterAsync(Tree, directory, ".snapshots");
        Assert.That((await folder.Attributes.GetAsync(top)).Attributes.Type, Is.EqualTo(InodeType.Directory));
        var day = $"{Time.GetUtcNow():yyyy-MM-dd}";
        Assert.That(await NamesAsync(folder, top), Is.EqualTo(new[] { ".", "..", "deleted", $"{day}T02.00.00Z", $"{day}T03.00.00Z" }));

        foreach (var name in new[] { TimeName.Format(then), TimeName.Format(then).Replace('.', ':') })
        {
            var (past, inode) = await EnterAsync(folder, top, name);
            Assert.That(inode, Is.EqualTo(directory));
            Assert.That(await NamesAsync(past, inode), Is.EqualTo(new[] { ".", "..", "a" }));
        }

        foreach (var name in new[] { "2025-01-01", "2027-01-01", "yesterday", "2026-13-01" })
            Assert.That((await folder.Directories.LookupAsync(top, Bytes(name), Root)).Status, Is.EqualTo(FileStatus.NoEntry), name);
    }

    [Test]
    public async Task Files_of_different_times_have_different_numbers_and_handles()
    {
        var file = await CreateAsync(Tree.Root, "f");
        var first = Later();
        var second = Later();
        var handles = new HashSet<string>();
        var numbers = new HashSet<ulong>();
        foreach (var tree in new[] { Tree, Tree.History!.At(first)!, Tree.History!.At(second)! })
        {
            var handle = new byte[HandleSeal.HandleBytesMax];
            handles.Add(Convert.ToHexString(handle.AsSpan(0, tree.Handles.Seal(file, handle))));
            numbers.Add((await tree.Attributes.GetAsync(file)).Attributes.FileId);
        }

        Assert.That((handles.Count, numbers.Count), Is.EqualTo((3, 3)));
    }

    [Test]
    public async Task Nothing_can_be_changed_in_the_past()
    {
        var file = await CreateAsync(Tree.Root, "f");
        var past = Tree.History!.At(Later())!;
        var written = await past.Writer.WriteAsync(
            file, 0, new(Bytes("x")), WriteStability.Unstable, Root, DataAccess.OwnerOverride);
        Assert.That(written.Status, Is.EqualTo(FileStatus.ReadOnly));
        Assert.That((await past.Names.RemoveAsync(past.Root, "f"u8.ToArray(), Root)).Status, Is.EqualTo(FileStatus.ReadOnly));
        Assert.That((await past.Attributes.SetAsync(file, Mode(0), null, Root)).Status, Is.EqualTo(FileStatus.ReadOnly));
    }

    [Test]
    public async Task A_file_that_is_closed_today_is_closed_in_the_past()
    {
        var file = await CreateAsync(Tree.Root, "secret");
        await WriteAsync(file, 0, Bytes("text"));
        var then = Later();
        await OkAsync(Tree.Attributes.SetAsync(file, Mode(0x180), null, Root));
        var past = Tree.History!.At(then)!;
        Assert.That((await past.Security.AccessAsync(file, AccessRights.Read, Alice)).Granted, Is.EqualTo(AccessRights.None));
        Assert.That(await ReadStatusAsync(past, file, Alice), Is.EqualTo(FileStatus.AccessDenied));

        Later();
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, "secret"u8.ToArray(), Root));
        Assert.That(await ReadStatusAsync(past, file, Alice), Is.EqualTo(FileStatus.AccessDenied), "It keeps its last permissions.");
    }

    [Test]
    public async Task The_times_of_a_directory_are_as_open_as_the_directory()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "team");
        await OkAsync(Tree.Attributes.SetAsync(Tree.Root, Mode(0x1C0), null, Root));
        var (folder, top) = await EnterAsync(Tree, directory, ".snapshots");
        Assert.That((await folder.Directories.ListAsync(top, 0, new NameVisitor(1), Alice)).Status, Is.EqualTo(FileStatus.Ok));

        await OkAsync(Tree.Attributes.SetAsync(directory, Mode(0x1C0), null, Root));
        Assert.That((await folder.Directories.ListAsync(top, 0, new NameVisitor(1), Alice)).Status, Is.EqualTo(FileStatus.AccessDenied));
    }

    [Test]
    public async Task A_list_that_could_not_be_read_is_read_again()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "team");
        Advance(3600);
        Store.Interfere = call => call == StoreCall.OpenHistory ? new StoreInterference(StoreOutcome.Unavailable) : null;
        var (folder, top) = await EnterAsync(Tree, directory, ".snapshots");
        Assert.That((await folder.Directories.ListAsync(top, 0, new NameVisitor(1), Root)).Status, Is.EqualTo(FileStatus.Unavailable));

        Store.Interfere = null;
        (folder, top) = await EnterAsync(Tree, directory, ".snapshots");
        Assert.That((await NamesAsync(folder, top)).Count(), Is.EqualTo(4));
    }

    [Test]
    public async Task What_was_deleted_is_listed_with_the_time_that_shows_it()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "team");
        foreach (var name in new[] { "kept", "moved", "gone", "again" }) await CreateAsync(directory, name);
        await WriteAsync(await FindAsync(directory, "gone"), 0, Bytes("text"));
        Later();
        await OkAsync(Tree.Names.RenameAsync(directory, "moved"u8.ToArray(), Tree.Root, "moved"u8.ToArray(), Root));
        await OkAsync(Tree.Names.RemoveAsync(directory, "again"u8.ToArray(), Root));
        await CreateAsync(directory, "again");
        Advance(1);
        var deleted = Now;
        await OkAsync(Tree.Names.RemoveAsync(directory, "gone"u8.ToArray(), Root));
        Later();

        var (status, names) = Tree.History!.ListDeleted(directory, 10);
        Assert.That(status, Is.EqualTo(FileStatus.Ok));
        Assert.That(names.Select(one => (System.Text.Encoding.UTF8.GetString(one.Name.Span), one.Type, one.Size, one.Second)),
            Is.EqualTo(new[] { ("gone", InodeType.File, 4L, deleted) }));
        Assert.That((await Tree.History!.At(deleted)!.Directories.LookupAsync(directory, "gone"u8, Root)).Status, Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task A_file_of_the_name_comes_first_and_without_history_there_is_nothing()
    {
        var own = await MakeDirectoryAsync(Tree.Root, ".snapshots");
        Assert.That(await FindAsync(Tree.Root, ".snapshots"), Is.EqualTo(own));

        var directory = await MakeDirectoryAsync(Tree.Root, "d");
        await OkAsync(Tree.History!.KeepAsync(null));
        Assert.That(await LookupStatusAsync(directory, ".snapshots"), Is.EqualTo(FileStatus.NoEntry));
    }
}
