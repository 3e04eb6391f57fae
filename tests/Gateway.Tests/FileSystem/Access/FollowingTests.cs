using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Access;

public sealed class FollowingTests : ListFixture
{
    [TestCase("666", null, "Write")]
    [TestCase("644", null, "Read")]
    [TestCase("600", null, "None")]
    [TestCase("600", "660", "Write")]
    [TestCase("666", "770", "Write")]
    [TestCase("666", "640", "Read")]
    [TestCase("666", "600", "None")]
    public async Task A_mode_limits_what_a_new_member_gets(string made, string? changed, string level)
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites);
        var file = await FileAsync(share, "file", Alice, made);
        if (changed is not null) await ChmodAsync(file, changed, Alice);

        // Without an entry, the list could no longer tell what the mode has taken.
        await ChangeAsync(share, AliceWrites with { Level = null });
        await ChangeAsync(share, BobWrites);

        Assert.That($"{await LevelAsync(file, Bob)}", Is.EqualTo(level));
    }

    [Test]
    public async Task The_list_of_an_administrator_stays_its_own_after_a_chmod()
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites);
        var file = await FileAsync(share, "file");
        await RunAsync(new PermissionJob(file, "/") { Grants = [AliceWrites], Replaces = true });
        foreach (var mode in new[] { "600", "660" }) await ChmodAsync(file, mode, Root);

        await ChangeAsync(share, BobWrites);

        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.None));
    }

    [Test]
    public async Task A_removal_from_above_does_not_let_a_wider_entry_count()
    {
        var share = await ShareAsync(Tree.Root, "share", new Grant(Trustee.Everyone, AccessLevel.Write));
        var folder = await FolderAsync(share, "folder");
        await ChangeAsync(folder, BobReads);

        await ChangeAsync(share, BobWrites with { Level = null });

        Assert.That(await LevelAsync(folder, Bob), Is.EqualTo(AccessLevel.Read));
    }

    [Test]
    public async Task What_an_earlier_version_made_is_decided_once([Values] bool isReadOnly)
    {
        var top = await FolderAsync(Tree.Root, "top");
        var (open, own) = (await FolderAsync(top, "open"), await FolderAsync(top, "own"));
        foreach (var (folder, bits) in new[] { (top, 7u), (open, 7u), (own, isReadOnly ? 5u : 0u) })
        {
            var list = new GrantList(PosixAcl.OfMode(0x1C0), 0);
            list.Set(BobWrites.Trustee, bits == 0 ? null : bits);
            await OkAsync(Tree.Security.SetPosixAclsAsync(folder, new PosixAclChanges { SetsAccess = true, Access = list.ToAcl(), SetsDefault = true, Default = list.ToAcl() }, Root));
        }

        await ChangeAsync(top, BobWrites with { Level = null });
        await ChangeAsync(top, AliceWrites);

        Assert.That((await LevelAsync(open, Alice), await LevelAsync(own, Alice)), Is.EqualTo((AccessLevel.Write, AccessLevel.None)));
    }

    [Test]
    public async Task The_next_owner_passes_the_list_on_in_a_moved_folder()
    {
        var (from, to) = (await ShareAsync(Tree.Root, "from", AliceWrites), await ShareAsync(Tree.Root, "to", BobWrites));
        var deep = await FolderAsync(await FolderAsync(from, "tree"), "deep");
        var (open, closed) = (await FileAsync(deep, "open"), await FileAsync(deep, "closed", mode: "600"));

        await MoveAsync(from, "tree", to);
        Assert.That(await LevelAsync(open, Alice), Is.EqualTo(AccessLevel.None), "The limit counts at once.");
        await ReopenAsync();
        await Tree.RunBackgroundRoundAsync();

        Assert.That((await LevelAsync(open, Bob), await LevelAsync(closed, Bob)), Is.EqualTo((AccessLevel.Write, AccessLevel.None)));
        using var rows = Store.OpenSnapshot();
        Assert.That(MovedRows.FindNext(rows, 0), Is.Null);
    }

    [Test]
    public async Task A_file_follows_the_folder_that_it_is_in_after_a_link_was_removed([Values("/docs", "/docs/file")] string path)
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites, BobWrites);
        var (docs, other) = (await FolderAsync(share, "docs"), await FolderAsync(share, "other"));
        var file = await FileAsync(docs, "file");
        await RunAsync(new PermissionJob(other, "/") { Grants = [BobWrites], Replaces = true });
        await OkAsync(Tree.Names.LinkAsync(file, other, Bytes("link"), Bob));
        await OkAsync(Tree.Names.RemoveAsync(other, Bytes("link"), Bob));

        await RunAsync(new PermissionJob(path == "/docs" ? docs : file, "/share" + path) { Inherits = true, IsRecursive = path == "/docs" });

        Assert.That(await LevelAsync(file, Alice), Is.EqualTo(AccessLevel.Write));
    }

    [Test]
    public async Task What_is_moved_out_of_a_drop_box_stays_unreadable_for_the_mover([Values("alone", "moved", "linked")] string way)
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites, BobWrites);
        var (box, list) = (await FolderAsync(share, "box"), new GrantList(PosixAcl.OfMode(0x1C0), 0));
        list.Set(BobWrites.Trustee, 3);
        await OkAsync(Tree.Security.SetPosixAclsAsync(box, new PosixAclChanges { SetsAccess = true, Access = list.ToAcl(), SetsDefault = true, Default = list.ToAcl() }, Root));
        var (file, own) = (await FileAsync(box, "file"), await FolderAsync(box, "own", Bob));
        if (way == "moved") await OkAsync(Tree.Names.RenameAsync(box, Bytes("file"), own, Bytes("file"), Bob));
        if (way == "linked") await OkAsync(Tree.Names.LinkAsync(file, own, Bytes("file"), Bob));
        if (way == "linked") await OkAsync(Tree.Names.RemoveAsync(box, Bytes("file"), Bob));

        await OkAsync(Tree.Names.RenameAsync(box, Bytes(way == "alone" ? "file" : "own"), share, Bytes("out"), Bob));
        await Tree.RunBackgroundRoundAsync();

        Assert.That((await Tree.Security.AccessAsync(file, AccessRights.Read, Bob)).Granted, Is.EqualTo(AccessRights.None));
    }

    [Test]
    public async Task A_rename_cannot_hide_a_file_from_the_walk_after_a_move()
    {
        var (from, to) = (await ShareAsync(Tree.Root, "from", AliceWrites), await ShareAsync(Tree.Root, "to", BobWrites));
        var folder = await FolderAsync(from, "tree");
        foreach (var name in "passed ahead last".Split(' ')) await FileAsync(folder, name);
        await MoveAsync(from, "tree", to);

        await OkAsync(Tree.Names.RenameAsync(folder, Bytes("ahead"), folder, Bytes("passed"), Root));

        using var rows = Store.OpenSnapshot();
        Assert.That(InodeRows.ListEntries(rows, folder.Number, 9).Select(entry => entry.Name), Is.EqualTo(new[] { Bytes("last"), Bytes("passed") }));
    }

    [Test]
    public async Task Windows_sees_what_inherits_and_may_write_it_back()
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites);
        var folder = await FolderAsync(share, "folder");
        var (top, below) = (await ReadAsync(share), await ReadAsync(folder));

        Assert.That(top.Control.HasFlag(SecurityControl.DaclProtected) && !top.Dacl!.Entries.ToArray().Any(entry => entry.IsInherited));
        Assert.That(below.Control & (SecurityControl.DaclProtected | SecurityControl.DaclAutoInherited), Is.EqualTo(SecurityControl.DaclAutoInherited));
        Assert.That(below.Dacl!.Entries.ToArray().All(entry => entry.IsInherited));
        await OkAsync(Tree.Security.SetDescriptorAsync(folder, below.With(below, SecurityInformation.Dacl), Root));
        Assert.That((await AttributesAsync(folder)).HasDescriptor, Is.False);
    }

    [Test]
    public async Task Windows_ends_the_inheritance_or_adds_entries_that_stay([Values] bool protects)
    {
        var (share, other) = (await ShareAsync(Tree.Root, "share", AliceWrites), await ShareAsync(Tree.Root, "other", AliceWrites, BobReads));
        var folder = await FolderAsync(share, "folder");
        var read = await ReadAsync(folder);
        var denial = new AccessControlEntry(AceType.AccessDenied, AceFlags.None, AccessMask.WriteData, Tree.Sids.OfUser(Alice.Uid));
        var added = read with { Dacl = new AccessControlList([denial, .. read.Dacl!.Entries]), IsFromMode = false };
        await OkAsync(Tree.Security.SetDescriptorAsync(folder, protects ? added.Protect() : added, Root));

        await ChangeAsync(share, AliceWrites, BobWrites);
        Assert.That((await LevelAsync(folder, Alice), await LevelAsync(folder, Bob)), Is.EqualTo((AccessLevel.Read, protects ? AccessLevel.None : AccessLevel.Write)));
        await MoveAsync(share, "folder", other);
        Assert.That((await LevelAsync(folder, Alice), await LevelAsync(folder, Bob)), Is.EqualTo((AccessLevel.Read, protects ? AccessLevel.None : AccessLevel.Read)));
    }

    [Test]
    public async Task A_list_that_is_too_long_for_Windows_is_not_replaced_by_a_shorter_one()
    {
        var (folder, list) = (await FolderAsync(Tree.Root, "folder"), new GrantList(PosixAcl.OfMode(0x1C0), 0));
        for (var uid = Bob.Uid; uid < Bob.Uid + 1002; uid++) list.Set(Trustee.User(uid), 7);
        await OkAsync(Tree.Security.SetPosixAclsAsync(folder, new PosixAclChanges { SetsAccess = true, Access = list.ToAcl(), SetsDefault = true, Default = list.ToAcl() }, Root));
        var given = (await ReadAsync(folder)).With(new SecurityDescriptor { Owner = Tree.Sids.OfUser(Alice.Uid) }, SecurityInformation.Owner);

        Assert.That((await Tree.Security.SetDescriptorAsync(folder, given, Root)).Status, Is.EqualTo(FileStatus.InvalidArgument));
        Assert.That(await LevelAsync(folder, Bob), Is.EqualTo(AccessLevel.Write));
    }

    private async Task<SecurityDescriptor> ReadAsync(InodeId inode) => (await Tree.Security.ReadDescriptorAsync(inode)).Descriptor!;
}
