using Gateway.FileSystem;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;

namespace Gateway.Tests.FileSystem.Access;

public sealed class ShareLimitsTests : ListFixture
{
    [Test]
    public async Task An_owner_whom_the_share_lets_only_read_changes_nothing([Values] bool reopens)
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites, BobWrites);
        var folder = await FolderAsync(share, "folder", Bob);
        var file = await FileAsync(folder, "file", Bob);
        await RunAsync(new PermissionJob(share, "/share") { Grants = [BobReads] });
        if (reopens) await ReopenAsync();

        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Read));
        Assert.That((await WriteAsync(file, 0, [1], caller: Bob)).Status, Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(await ChmodAsync(file, "777", Bob), Is.EqualTo(FileStatus.NotPermitted));
        Assert.That((await Tree.Security.SetPosixAclsAsync(file, new PosixAclChanges { SetsAccess = true }, Bob)).Status, Is.EqualTo(FileStatus.NotPermitted));
        Assert.That((await Tree.Names.RemoveAsync(folder, Bytes("file"), Bob)).Status, Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(Tree.Security.Limit(file, folder, new SecurityToken(Bob, Tree.Sids), AccessMask.FileAll), Is.EqualTo(AccessMask.FileRead | AccessMask.FileExecute));
    }

    [Test]
    public async Task The_limit_of_a_moved_tree_changes_with_the_move()
    {
        var share = await ShareAsync(Tree.Root, "share", BobReads);
        var file = await FileAsync(await FolderAsync(await FolderAsync(Tree.Root, "tree"), "deep"), "file");
        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Write));

        await MoveAsync(Tree.Root, "tree", share);
        Assert.That((await LevelAsync(file, Bob), await LevelAsync(file, Alice)), Is.EqualTo((AccessLevel.Read, AccessLevel.None)), "Also by its handle.");
        await MoveAsync(share, "tree", Tree.Root);
        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Write));
    }

    [Test]
    public async Task Only_a_share_that_exists_gives_more_than_the_one_around_it()
    {
        var inner = await ShareAsync(await ShareAsync(Tree.Root, "outer", BobReads), "inner", BobWrites);
        var file = await FileAsync(inner, "file");

        Tree.Security.Limits.Share(["outer", "outer/inner"]);
        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Write));
        Tree.Security.Limits.Share(["outer"]);
        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Read));
    }

    [Test]
    public async Task A_file_keeps_its_limit_when_the_folder_of_its_newest_name_is_gone([Values] bool isReplaced)
    {
        var share = await ShareAsync(Tree.Root, "share", AliceWrites, BobWrites);
        var (file, copy) = (await FileAsync(share, "file", Bob), await FolderAsync(share, "copy"));
        await OkAsync(Tree.Names.LinkAsync(file, copy, Bytes("file"), Bob));
        if (isReplaced) await FileAsync(copy, "other");
        if (isReplaced) await OkAsync(Tree.Names.RenameAsync(copy, Bytes("other"), copy, Bytes("file"), Root));
        await OkAsync(Tree.Names.RemoveAsync(copy, Bytes("file"), Root));
        await OkAsync(Tree.Names.RemoveDirectoryAsync(share, Bytes("copy"), Root));
        await RunAsync(new PermissionJob(share, "/share") { Grants = [BobReads] });
        await ReopenAsync();

        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Read));
        Assert.That((await Tree.Names.LinkAsync(file, Tree.Root, Bytes("link"), Root)).Status, Is.EqualTo(FileStatus.CrossDevice));
        await OkAsync(Tree.Names.LinkAsync(file, share, Bytes("link"), Root));
    }

    [Test]
    public async Task A_new_limit_reaches_a_file_that_lost_its_newest_name_before()
    {
        var top = await FolderAsync(Tree.Root, "top");
        var (file, copy) = (await FileAsync(top, "file", Bob), await FolderAsync(Tree.Root, "copy"));
        await OkAsync(Tree.Names.LinkAsync(file, copy, Bytes("file"), Bob));
        await OkAsync(Tree.Names.RemoveAsync(copy, Bytes("file"), Root));
        await RunAsync(new PermissionJob(top, "/top") { Grants = [BobReads], Replaces = true });

        await RunAsync(new PermissionJob(top, "/top") { IsRecursive = true, Limit = ShareLimit.ByList });

        Assert.That(await LevelAsync(file, Bob), Is.EqualTo(AccessLevel.Read));
    }

    [Test]
    public async Task The_names_of_a_file_stay_in_one_share()
    {
        var (one, two) = (await ShareAsync(Tree.Root, "one", BobReads), await ShareAsync(Tree.Root, "two", BobWrites));
        var file = await FileAsync(one, "file");

        foreach (var elsewhere in new[] { two, Tree.Root }) Assert.That((await Tree.Names.LinkAsync(file, elsewhere, Bytes("link"), Root)).Status, Is.EqualTo(FileStatus.CrossDevice));
        await OkAsync(Tree.Names.LinkAsync(file, await FolderAsync(one, "folder"), Bytes("link"), Root));
        Assert.That(await MoveAsync(one, "file", two), Is.EqualTo(FileStatus.CrossDevice));
    }
}
