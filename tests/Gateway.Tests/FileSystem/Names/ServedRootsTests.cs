using Gateway.FileSystem;

namespace Gateway.Tests.FileSystem.Names;

/// <summary>Only root changes the names on the path of a served directory.</summary>
public sealed class ServedRootsTests : TreeFixture
{
    private static readonly Caller Eve = new(1002, 1002);

    private InodeId _office;
    private InodeId _accounts;
    private InodeId _own;

    [SetUp]
    public async Task MakeDirectories()
    {
        await OkAsync(Tree.Attributes.SetAsync(Tree.Root, Mode(0x1FF), null, Root));
        _office = await MakeAsync(Tree.Root, "office");
        _accounts = await MakeAsync(_office, "Accounts");
        _own = await MakeAsync(Tree.Root, "own");
        Tree.Names.Roots.Replace(["office/Accounts", "./later//inner/", "own/.snapshots/mon", ""]);
    }

    [Test]
    public async Task A_served_directory_and_those_above_it_are_neither_moved_nor_removed()
    {
        ChangeResult[] refused =
        [
            await Tree.Names.RenameAsync(_office, "Accounts"u8, _office, "Old"u8, Eve),
            await Tree.Names.RenameAsync(_office, "Accounts"u8, _own, "Accounts"u8, Eve.Trusted()),
            await Tree.Names.RenameAsync(Tree.Root, "office"u8, Tree.Root, "old"u8, Eve),
            await Tree.Names.RemoveDirectoryAsync(_office, "Accounts"u8, Eve),
            await Tree.Names.RemoveAsync(_office, Bytes("Accounts"), _accounts, Eve.Trusted()),
        ];
        Assert.That(refused.Select(result => result.Status), Is.All.EqualTo(FileStatus.NotPermitted));
        Assert.That(new[] { _office, _accounts }.All(inode => Tree.Names.Roots.Forbids(inode, Eve)));
    }

    [TestCase("Accounts", NameMatch.Exact)]
    [TestCase("ACCOUNTS", NameMatch.IgnoreCase)]
    public async Task Nothing_is_renamed_over_it(string name, NameMatch match)
    {
        var mine = await MakeAsync(_office, "mine");
        var request = new RenameRequest
        {
            From = _office,
            FromName = Bytes("mine"),
            Expected = mine,
            To = _office,
            ToName = Bytes(name),
            Replace = true,
            Match = match,
        };
        Assert.That((await Tree.Names.RenameAsync(request, Eve)).Status, Is.EqualTo(FileStatus.NotPermitted));
    }

    [Test]
    public async Task A_missing_name_on_the_path_is_not_taken()
    {
        await MakeAsync(await MakeAsync(Tree.Root, "ready"), "inner");
        var file = (await Tree.Inodes.CreateAsync(Tree.Root, "f"u8, CreateMode.Guarded, default, 0, Eve)).Inode.After!.Value.Inode;
        ChangeResult[] refused =
        [
            await Tree.Inodes.MakeDirectoryAsync(Tree.Root, "later"u8, default, Eve),
            await Tree.Inodes.MakeSymbolicLinkAsync(Tree.Root, "later"u8, "ready"u8, default, Eve),
            await Tree.Names.RenameAsync(Tree.Root, "ready"u8, Tree.Root, "later"u8, Eve),
            await Tree.Names.LinkAsync(file, Tree.Root, "later"u8, Eve),
            await Tree.Inodes.MakeDirectoryAsync(_own, ".snapshots"u8, default, Eve),
        ];
        Assert.That(refused.Select(result => result.Status), Is.All.EqualTo(FileStatus.NotPermitted));
    }

    [Test]
    public async Task The_same_names_elsewhere_and_everything_inside_are_free()
    {
        foreach (var directory in new[] { _own, _accounts })
        {
            var made = await MakeAsync(directory, "Accounts");
            Assert.That(Tree.Names.Roots.Forbids(made, Eve), Is.False);
            await OkAsync(Tree.Names.RenameAsync(directory, "Accounts"u8, directory, "office"u8, Eve));
            await OkAsync(Tree.Names.RemoveDirectoryAsync(directory, "office"u8, Eve));
        }
    }

    [Test]
    public async Task Root_may_and_so_may_others_once_it_is_served_no_more()
    {
        await OkAsync(Tree.Names.RemoveDirectoryAsync(_office, "Accounts"u8, Root));
        await OkAsync(Tree.Inodes.MakeDirectoryAsync(Tree.Root, "later"u8, default, Root));
        Tree.Names.Roots.Replace([]);
        await OkAsync(Tree.Names.RenameAsync(Tree.Root, "office"u8, Tree.Root, "old"u8, Eve));
    }

    private async Task<InodeId> MakeAsync(InodeId directory, string name)
    {
        var made = await Tree.Inodes.MakeDirectoryAsync(directory, Bytes(name), Mode(0x1FF), Eve);
        Assert.That(made.Status, Is.EqualTo(FileStatus.Ok), name);
        return made.Inode.After!.Value.Inode;
    }
}
