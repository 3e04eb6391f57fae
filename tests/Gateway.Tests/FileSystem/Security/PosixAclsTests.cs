using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Security;

/// <summary>Access checks by POSIX ACLs, how modes, owners and descriptors change them, and what children inherit.</summary>
public sealed class PosixAclsTests : TreeFixture
{
    private const uint ReadWrite = 6;

    private static readonly Caller Carol = new(1002, 102);
    private static readonly Caller Member = new(1003, 101, new uint[] { 200, 300 });

    [TestCase("u::r--,u:1000:rwx,g::rwx,m::rwx,o::-w-", 4u, 2u, 2u, 2u, Description = "the owner's entry alone counts for him")]
    [TestCase("u::---,u:1001:rw-,g::---,m::rwx,o::---", 0u, 6u)]
    [TestCase("u::---,u:1001:rw-,g::---,m::r--,o::rwx", 0u, 4u, 7u, 7u, Description = "the mask limits who is named, not others")]
    [TestCase("u::---,u:1003:---,g::---,g:200:rwx,m::rwx,o::rwx", 0u, 7u, 7u, 0u, Description = "a user's entry goes before his groups'")]
    [TestCase("u::---,g::---,g:200:r--,g:300:-w-,m::rwx,o::rwx", 0u, 7u, 7u, 6u, Description = "what groups grant adds up")]
    [TestCase("u::---,g::---,g:200:---,m::rwx,o::rwx", 0u, 7u, 7u, 0u, Description = "a member is none of the others")]
    public async Task A_list_decides(string list, uint alice, uint bob = 0, uint carol = 0, uint member = 0)
    {
        var file = await CreateAsync(Tree.Root, "f", Alice);
        await SetAsync(file, list);
        await Assert.MultipleAsync(async () =>
        {
            Assert.That(await BitsAsync(file, Alice), Is.EqualTo(alice), "Alice, the owner");
            Assert.That(await BitsAsync(file, Bob), Is.EqualTo(bob), "Bob");
            Assert.That(await BitsAsync(file, Carol), Is.EqualTo(carol), "Carol");
            Assert.That(await BitsAsync(file, Member), Is.EqualTo(member), "a member of groups 200 and 300");
        });
    }

    [Test]
    public async Task A_list_decides_about_data_names_and_listings()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d", Alice, 0x1C0);
        var file = await CreateAsync(directory, "f", Alice, 0x180);
        Assert.That(await LookupStatusAsync(directory, "f", Bob), Is.EqualTo(FileStatus.AccessDenied));
        await SetAsync(directory, "u::rwx,u:1001:rwx,g::---,m::rwx,o::---");
        await SetAsync(file, "u::rw-,u:1001:rw-,g::---,m::rw-,o::---");

        Assert.That(await LookupStatusAsync(directory, "f", Bob), Is.EqualTo(FileStatus.Ok));
        Assert.That((await WriteAsync(file, 0, [1], caller: Bob)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await WriteAsync(file, 0, [1], caller: Carol)).Status, Is.EqualTo(FileStatus.AccessDenied));
        Assert.That((await Tree.Reader.ReadAsync(file, 0, new byte[1], Bob, DataAccess.OwnerOverride)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await Tree.Directories.ListAsync(directory, 0, new NameVisitor(9), Bob)).Status, Is.EqualTo(FileStatus.Ok));
        Assert.That((await Tree.Directories.ListAsync(directory, 0, new NameVisitor(9), Carol)).Status, Is.EqualTo(FileStatus.AccessDenied));
        await OkAsync(Tree.Names.RenameAsync(directory, Bytes("f"), directory, Bytes("g"), Bob));
        await OkAsync(Tree.Names.RemoveAsync(directory, Bytes("g"), Bob));
    }

    [Test]
    public async Task Chmod_sets_the_mask_and_chown_leaves_the_list()
    {
        var file = await CreateAsync(Tree.Root, "f", Alice);
        await SetAsync(file, "u::rw-,u:1001:rwx,g::r--,m::rwx,o::---");
        Assert.That((await AttributesAsync(file)).Mode, Is.EqualTo(0x1B8), "0670: the mask is shown as the group's bits");

        await OkAsync(Tree.Attributes.SetAsync(file, Mode(0x1A4), null, Alice));
        Assert.That(await AccessAsync(file), Is.EqualTo("u::rw-,u:1001:rwx,g::r--,m::r--,o::r--"));
        Assert.That(await BitsAsync(file, Bob), Is.EqualTo(4));

        await OkAsync(Tree.Attributes.SetAsync(file, new AttributeChanges { Uid = 1002, Gid = 102 }, null, Root));
        Assert.That(await AccessAsync(file), Is.EqualTo("u::rw-,u:1001:rwx,g::r--,m::r--,o::r--"));
        Assert.That(await BitsAsync(file, Carol), Is.EqualTo(ReadWrite));
    }

    [Test]
    public async Task A_list_that_bits_can_say_leaves_no_row()
    {
        var before = CountRows();
        var file = await CreateAsync(Tree.Root, "f", Alice);
        var made = CountRows();
        await SetAsync(file, "u::rw-,u:1001:rwx,g::r--,m::rwx,o::---");
        Assert.That(CountRows(), Is.EqualTo(made + 1));
        await SetAsync(file, "u::rw-,g::r--,o::---");
        Assert.That(CountRows(), Is.EqualTo(made));
        Assert.That((await AttributesAsync(file)).Mode, Is.EqualTo(0x1A0));
        await SetAsync(file, "u::rw-,g::r--,m::rwx,o::---");
        Assert.That(await AccessAsync(file), Is.EqualTo("u::rw-,g::r--,m::rwx,o::---"), "a mask alone is kept");
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("f"), Alice.Trusted()));
        Assert.That(CountRows(), Is.EqualTo(before));
    }

    [Test]
    public async Task Only_the_owner_and_root_set_lists_and_only_directories_have_defaults()
    {
        var file = await CreateAsync(Tree.Root, "f", Alice);
        var list = PosixText.Parse("u::rw-,g::r--,o::---");
        var access = new PosixAclChanges { SetsAccess = true, Access = list };
        var inherited = new PosixAclChanges { SetsDefault = true, Default = list };
        Assert.That((await Tree.Security.SetPosixAclsAsync(file, access, Bob)).Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That((await Tree.Security.SetPosixAclsAsync(file, inherited, Alice)).Status, Is.EqualTo(FileStatus.InvalidArgument));
        Assert.That((await Tree.Security.SetPosixAclsAsync(file, inherited with { Default = null }, Alice)).Status, Is.EqualTo(FileStatus.Ok));
        await OkAsync(Tree.Security.SetPosixAclsAsync(file, access, Root));
        var link = Made(await Tree.Inodes.MakeSymbolicLinkAsync(Tree.Root, Bytes("l"), Bytes("f"), default, Alice.Trusted()));
        Assert.That((await Tree.Security.SetPosixAclsAsync(link, access, Root)).Status, Is.EqualTo(FileStatus.InvalidArgument));
    }

    [Test]
    public async Task Children_get_the_default_list_as_far_as_their_mode_goes()
    {
        const string Inherited = "u::rwx,u:1001:rwx,g::r-x,m::rwx,o::---";
        var directory = await MakeDirectoryAsync(Tree.Root, "d", Alice);
        await SetDefaultAsync(directory, Inherited);
        var file = await CreateAsync(directory, "f", Alice, 0x1B6);
        Assert.That((await AttributesAsync(file)).Mode, Is.EqualTo(0x1B0), "0660: of 0666 what the list has");
        Assert.That(await AccessAsync(file), Is.EqualTo("u::rw-,u:1001:rwx,g::r-x,m::rw-,o::---"));

        var below = await MakeDirectoryAsync(directory, "below", Alice, 0x1C0);
        var lists = (await Tree.Security.ReadPosixAclsAsync(below)).Lists!;
        Assert.That((lists.Access.ToString(), lists.Default!.ToString()), Is.EqualTo(("u::rwx,u:1001:rwx,g::r-x,m::---,o::---", Inherited)));

        var link = Made(await Tree.Inodes.MakeSymbolicLinkAsync(directory, Bytes("l"), Bytes("f"), default, Alice));
        Assert.That((await AttributesAsync(link)).Mode, Is.EqualTo(0x1FF));
    }

    [Test]
    public async Task What_smb_makes_gets_the_default_list_too()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d", Alice, 0x1C0);
        await SetDefaultAsync(directory, "u::rwx,u:1001:rwx,g::r-x,m::rwx,o::---");
        var parent = (await Tree.Security.ReadDescriptorAsync(directory)).Descriptor!;
        Assert.That(Inheritance.ForChild(parent, null, new SecurityToken(Alice, Tree.Sids), directory: false), Is.Null, "no descriptor");
        var made = await Tree.Inodes.MakeAsync(new NewInode { Directory = directory, Name = Bytes("f"), Type = InodeType.File }, Alice.Trusted());
        Assert.That(await AccessAsync(Made(made)), Is.EqualTo("u::rw-,u:1001:rwx,g::r-x,m::rw-,o::---"));
    }

    [Test]
    public async Task A_descriptor_shows_the_list_and_writing_it_back_changes_nothing()
    {
        const string List = "u::rw-,u:1001:rwx,g::r--,m::rw-,o::---";
        var file = await CreateAsync(Tree.Root, "f", Alice);
        await SetAsync(file, List);
        var shown = (await Tree.Security.ReadDescriptorAsync(file)).Descriptor!;
        Assert.That(shown.Dacl!.Entries.ToArray().Select(entry => entry.Sid), Does.Contain(Tree.Sids.OfUser(1001)));
        Assert.That((await AttributesAsync(file)).HasDescriptor, Is.False);

        await OkAsync(Tree.Security.SetDescriptorAsync(file, shown.With(shown, SecurityInformation.Dacl), Alice));
        Assert.That(await AccessAsync(file), Is.EqualTo(List));

        var more = new AccessControlList([.. shown.Dacl.Entries, new AccessControlEntry(AceType.AccessAllowed, AceFlags.None, AccessMask.FileRead, Tree.Sids.OfUser(1002))]);
        await OkAsync(Tree.Security.SetDescriptorAsync(file, shown.With(shown with { Dacl = more }, SecurityInformation.Dacl), Alice));
        Assert.That((await AttributesAsync(file)).HasDescriptor, Is.True);
        Assert.That(await AccessAsync(file), Is.EqualTo("u::rw-,u:1001:rw-,u:1002:r--,g::r--,m::rw-,o::---"));
    }

    [Test]
    public async Task What_windows_grants_somebody_counts_for_everybody_who_asks()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d", Alice, 0x1C0);
        var file = await CreateAsync(directory, "f", Alice, 0x180);
        const AccessMask Modify = (AccessMask)0x1301BF;
        await GrantAsync(directory, Modify);
        await GrantAsync(file, Modify);
        Assert.That(await BitsAsync(file, Bob), Is.EqualTo(7));
        Assert.That(await BitsAsync(file, Carol), Is.Zero);
        Assert.That(await AccessAsync(file), Is.EqualTo("u::rwx,u:1001:rwx,g::---,m::rwx,o::---"));
        Assert.That((await AttributesAsync(file)).Mode & 0x1FF, Is.EqualTo(0x1C0), "the bits give nobody more");

        var own = await CreateAsync(directory, "own", Bob, 0x180);
        var others = await CreateAsync(directory, "others", Alice, 0x180);
        Assert.That((await Tree.Names.RemoveAsync(directory, Bytes("others"), Bob)).Status, Is.EqualTo(FileStatus.NotPermitted), "he may add, not remove");
        await OkAsync(Tree.Names.RemoveAsync(directory, Bytes("own"), Bob));
        await OkAsync(Tree.Names.RemoveAsync(directory, Bytes("f"), Bob));
        Assert.That((own, others), Is.Not.EqualTo((file, file)));

        await SetAsync(directory, "u::rwx,g::---,o::---");
        Assert.That(await BitsAsync(directory, Bob), Is.Zero, "a list takes the place of a descriptor");
        Assert.That((await AttributesAsync(directory)).HasDescriptor, Is.False);
    }

    [Test]
    public async Task Rows_are_as_they_are_documented()
    {
        var directory = await MakeDirectoryAsync(Tree.Root, "d", Alice);
        await SetAsync(directory, "u::rwx,u:1001:rw-,g::r-x,m::rwx,o::---");
        await SetDefaultAsync(directory, "u::rwx,g::r-x,o::---");
        Assert.That(Row(directory), Is.EqualTo(
            "0200050003000000" + "0107000000000000" + "02060000E9030000" + "0405000000000000" + "1007000000000000" + "2000000000000000"
            + "0107000000000000" + "0405000000000000" + "2000000000000000"));
        await GrantAsync(directory, AccessMask.FileRead);
        Assert.That(Row(directory), Does.StartWith("0101"), "version 1 is a descriptor, as ever");
    }

    private string Row(InodeId inode)
    {
        using var rows = Store.OpenSnapshot();
        Assert.That(rows.TryGet(RowKeys.One(new byte[RowKeys.OneNumberBytes], RowKeys.DescriptorPrefix, inode.Number), out var row));
        return Convert.ToHexString(row);
    }

    /// <summary>Full control for the owner, and some rights for Bob, as Windows sets them.</summary>
    private Task GrantAsync(InodeId inode, AccessMask toBob)
    {
        var alice = Tree.Sids.OfUser(Alice.Uid);
        var descriptor = new SecurityDescriptor
        {
            Owner = alice,
            Group = Tree.Sids.OfGroup(Alice.Gid),
            Dacl = new AccessControlList(
                new AccessControlEntry(AceType.AccessAllowed, AceFlags.None, AccessMask.FileAll, alice),
                new AccessControlEntry(AceType.AccessAllowed, AceFlags.None, toBob, Tree.Sids.OfUser(Bob.Uid))),
        };
        return OkAsync(Tree.Security.SetDescriptorAsync(inode, descriptor, Alice));
    }

    private Task SetAsync(InodeId inode, string list) =>
        OkAsync(Tree.Security.SetPosixAclsAsync(inode, new PosixAclChanges { SetsAccess = true, Access = PosixText.Parse(list) }, Root));

    private Task SetDefaultAsync(InodeId inode, string list) =>
        OkAsync(Tree.Security.SetPosixAclsAsync(inode, new PosixAclChanges { SetsDefault = true, Default = PosixText.Parse(list) }, Root));

    private async Task<string> AccessAsync(InodeId inode) => (await Tree.Security.ReadPosixAclsAsync(inode)).Lists!.Access.ToString();

    private async Task<uint> BitsAsync(InodeId inode, Caller caller)
    {
        var granted = (await Tree.Security.AccessAsync(inode, (AccessRights)0x3F, caller)).Granted;
        return ((granted & AccessRights.Read) != 0 ? 4u : 0) | ((granted & AccessRights.Modify) != 0 ? 2u : 0)
            | ((granted & (AccessRights.Execute | AccessRights.Lookup)) != 0 ? 1u : 0);
    }
}
