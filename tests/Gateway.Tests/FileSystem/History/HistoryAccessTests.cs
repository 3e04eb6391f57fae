using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Opens;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store.History;

namespace Gateway.Tests.FileSystem.History;

/// <summary>A user cannot read an earlier version without current access to both the file and its name.</summary>
[TestFixture]
public sealed class HistoryAccessTests : HistoryFixture
{
    private const uint Private = 0x180;
    private const uint PrivateDirectory = 0x1C0;

    private InodeId _team;
    private InodeId _file;
    private long _then;

    [SetUp]
    public async Task MakeFile()
    {
        _team = await MakeDirectoryAsync(Tree.Root, "team");
        _file = await CreateAsync(_team, "f");
        await WriteAsync(_file, 0, Bytes("text"));
        _then = Later();
    }

    [Test]
    public async Task An_open_file_stays_open_when_it_is_saved_moved_and_deleted()
    {
        await SaveByRenameAsync(0x1A4);
        Assert.That(await MayReadAsync(), Is.True);
        await MoveAsync(_team, "f", Tree.Root, "g");
        Assert.That(await MayReadAsync(), Is.True);
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("g"), Root));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("team"), _team, Root));
        Assert.That(await MayReadAsync(), Is.True);
    }

    [Test]
    public async Task A_file_that_is_closed_and_deleted_in_one_second_stays_closed()
    {
        await ChmodAsync(_file, Private);
        await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("f"), Root));
        Assert.That(await MayReadAsync(), Is.False);

        await CreateAsync(_team, "f");
        Assert.That(await MayReadAsync(), Is.False, "A new file of the name does not open it.");
    }

    [Test]
    public async Task Closing_the_file_that_has_the_name_now_closes_earlier_ones([Values] bool isDeleted)
    {
        await SaveByRenameAsync(0x1A4);
        await ChmodAsync(await SaveByRenameAsync(0x1A4), Private);
        if (isDeleted) await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("f"), Root));
        Assert.That(await MayReadAsync(), Is.False);
    }

    [Test]
    public async Task A_renamed_file_is_followed_to_what_replaced_it()
    {
        await MoveAsync(_team, "f", _team, "final");
        await CreateAsync(_team, "new", mode: Private);
        await MoveAsync(_team, "new", _team, "final");
        Assert.That(await MayReadAsync(), Is.False);
    }

    [Test]
    public async Task A_move_into_a_private_directory_closes_the_past([Values] bool isSaved, [Values] bool isDeleted)
    {
        var closed = await MakeDirectoryAsync(Tree.Root, "private", mode: PrivateDirectory);
        var inner = await MakeDirectoryAsync(closed, "inner");
        if (isSaved) await SaveByRenameAsync(0x1A4);
        await MoveAsync(_team, "f", inner, "g");
        if (isDeleted)
        {
            await OkAsync(Tree.Names.RemoveAsync(inner, Bytes("g"), Root));
            await OkAsync(Tree.Names.RemoveAsync(closed, Bytes("inner"), inner, Root));
            await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("private"), closed, Root));
        }

        Assert.That(await MayReadAsync(), Is.False);
    }

    [Test]
    public async Task A_directory_that_moves_into_a_private_one_closes_its_files()
    {
        await MoveAsync(Tree.Root, "team", await MakeDirectoryAsync(Tree.Root, "private", mode: PrivateDirectory), "team");
        Assert.That(await MayReadAsync(), Is.False);
        Assert.That((await Past.Directories.ListAsync(_team, 0, new NameVisitor(9), Alice)).Status, Is.EqualTo(FileStatus.AccessDenied));
    }

    [Test]
    public async Task The_path_counts_when_its_directory_was_made_again()
    {
        await MoveAsync(Tree.Root, "team", Tree.Root, "old");
        await CreateAsync(await MakeDirectoryAsync(Tree.Root, "team"), "f", mode: Private);
        Assert.That(await MayReadAsync(), Is.False);
    }

    [Test]
    public async Task A_share_below_a_closed_directory_has_its_past()
    {
        await ChmodAsync(Tree.Root, PrivateDirectory);
        await SaveByRenameAsync(0x1A4);
        Assert.That(await MayReadAsync(), Is.True);
        await MoveAsync(_team, "f", await MakeDirectoryAsync(_team, "below"), "f");
        Assert.That(await MayReadAsync(), Is.True);

        await MoveAsync(await FindAsync(_team, "below"), "f", Tree.Root, "f");
        Assert.That(await MayReadAsync(), Is.False, "It has moved up into the closed directory.");
    }

    [Test]
    public async Task A_file_whose_only_link_left_is_private_is_closed()
    {
        var closed = await MakeDirectoryAsync(Tree.Root, "private", mode: PrivateDirectory);
        await OkAsync(Tree.Names.LinkAsync(_file, closed, Bytes("g"), Root));
        Assert.That(await MayReadAsync(), Is.True);

        await OkAsync(Tree.Names.LinkAsync(_file, _team, Bytes("h"), Root));
        await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("h"), Root));
        await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("f"), Root));
        Assert.That(await MayReadAsync(), Is.False);
    }

    [Test]
    public async Task A_deleted_directory_keeps_its_last_permissions()
    {
        await ChmodAsync(_team, PrivateDirectory);
        await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("f"), Root));
        await OkAsync(Tree.Names.RemoveAsync(Tree.Root, Bytes("team"), _team, Root));

        var deleted = Tree.History!.DeletedIn(Tree.Root);
        var (team, top) = await EnterAsync(deleted, deleted.Root, "team");
        Assert.That((await team.Directories.ListAsync(top, 0, new NameVisitor(9), Alice)).Status, Is.EqualTo(FileStatus.AccessDenied));
        Assert.That((await Past.Directories.LookupAsync(_team, "f"u8, Alice)).Status, Is.EqualTo(FileStatus.AccessDenied));
    }

    [Test]
    public async Task Tombstones_last_as_long_as_a_snapshot_needs_them()
    {
        await Tree.History!.Snapshots.TakeAsync("kept", default);
        await ChmodAsync(await SaveByRenameAsync(0x1A4), Private);
        await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("f"), Root));
        await PassWindowAsync();

        var snapshot = Tree.History.Find(Bytes("kept"))!;
        Assert.That(await ReadStatusAsync(snapshot, _file, Alice), Is.EqualTo(FileStatus.AccessDenied));
        Assert.That(CountTombstones(), Is.EqualTo(3), "The file, its name, and the file that had the name last.");

        var forgetful = new TombstoneSweep(Store, Clock, holdersMax: 0);
        await PassWindowAsync();
        await forgetful.RunAsync(default);
        Assert.That(CountTombstones(), Is.EqualTo(3));

        await Tree.History.Snapshots.DeleteAsync("kept");
        await PassWindowAsync();
        Assert.That(CountTombstones(), Is.Zero);
    }

    [Test]
    public async Task Tombstones_go_with_the_history()
    {
        await SaveByRenameAsync(0x1A4);
        await OkAsync(Tree.History!.KeepAsync(null));
        await Tree.RunBackgroundRoundAsync();
        await SaveByRenameAsync(0x1A4);
        Assert.That(CountTombstones(), Is.Zero);
    }

    [Test]
    public async Task A_history_of_an_earlier_version_is_closed_by_name_too()
    {
        var earlier = RowKeys.KindsWithHistory.ToArray().Where(kind => kind != RowKeys.OwnNamePrefix).ToArray();
        await Store.ExecuteAsync(new SetHistory(1000, new RowKinds(earlier)));
        await SaveByRenameAsync(Private);

        await ReopenAsync();
        await Past.Directories.LookupAsync(_team, "f"u8, Root);
        Assert.That(await MayReadAsync(), Is.False);
        using var rows = Store.OpenSnapshot();
        Assert.That((HistoryRow.Find(rows)!.Kinds.Has(RowKeys.OwnNamePrefix), HistoryRow.Find(rows)!.WindowSeconds), Is.EqualTo((true, 1000)));
    }

    private FileTree Past => Tree.History!.At(_then)!;

    /// <summary>Asks as NFS and as SMB do, with the handle alone.</summary>
    private async Task<bool> MayReadAsync()
    {
        var read = await ReadStatusAsync(Past, _file, Alice) == FileStatus.Ok;
        var access = (await Past.Security.AccessAsync(_file, AccessRights.Read, Alice)).Granted == AccessRights.Read;
        var (_, rights) = await OpenRights.GrantedAsync(Past, _file, _team, new SecurityToken(Alice, Tree.Sids, false), default);
        Assert.That((access, (rights & AccessMask.ReadData) != 0), Is.EqualTo((read, read)));
        Assert.That(await ReadStatusAsync(Past, _file, Root), Is.EqualTo(FileStatus.Ok));
        return read;
    }

    private async Task<InodeId> SaveByRenameAsync(uint mode)
    {
        var saved = await CreateAsync(_team, "new", mode: mode);
        await MoveAsync(_team, "f", _team, "old");
        await MoveAsync(_team, "new", _team, "f");
        await OkAsync(Tree.Names.RemoveAsync(_team, Bytes("old"), Root));
        return saved;
    }

    private async Task PassWindowAsync()
    {
        Advance(3600);
        await ChmodAsync(_team, (await AttributesAsync(_team)).Mode ^ 0x10);
        await EmptyWindowAsync();
        await Tree.RunBackgroundRoundAsync();
    }

    private int CountTombstones()
    {
        using var rows = Store.OpenSnapshot();
        using var cursor = rows.OpenCursor();
        var count = 0;
        while (cursor.MoveNext()) count += cursor.Key[0] is RowKeys.TombstonePrefix or RowKeys.FormerNamePrefix ? 1 : 0;
        return count;
    }
}
