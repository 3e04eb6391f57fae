using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Services;
using Gateway.FileSystem.Tables;
using Gateway.Tests.FileSystem.History;

namespace Gateway.Tests.FileSystem;

public sealed class UploadTableTests : HistoryFixture
{
    private const int Hour = 3600;

    private NewInode _draft = null!;
    private UploadRow _upload = null!;

    [SetUp]
    public async Task BeginUpload()
    {
        PosixEntry[] entries = [new(PosixTag.Owner, 7), new(PosixTag.User, 7, Bob.Uid), new(PosixTag.OwningGroup, 5), new(PosixTag.Mask, 7), new(PosixTag.Others, 0)];
        Assert.That(PosixAcl.TryMake(entries, out var list));
        var team = await MakeDirectoryAsync(Tree.Root, "team", Root, 0b111_111_111);
        await OkAsync(Tree.Security.SetPosixAclsAsync(team, new PosixAclChanges { SetsDefault = true, Default = list }, Root));
        _draft = new NewInode { Directory = team, Name = Bytes("plain"), Type = InodeType.File };
        await OkAsync(Tree.Uploads.BeginAsync(1, 7, _draft, Alice));
        _upload = (await FindUploadAsync()).Row!;
    }

    [Test]
    public async Task The_file_is_private_until_it_gets_the_permissions_of_a_new_one()
    {
        Assert.That((await Tree.Security.AccessAsync(_upload.File, AccessRights.Read, Bob)).Granted, Is.EqualTo(AccessRights.None));

        await OkAsync(Tree.Uploads.DiscloseAsync(_upload, _draft, Alice, default));

        var plain = Made(await Tree.Inodes.MakeAsync(_draft, Alice));
        var (expected, actual) = (await Tree.Security.ReadPosixAclsAsync(plain), await Tree.Security.ReadPosixAclsAsync(_upload.File));
        Assert.That(actual.Lists!.Access.Entries.ToArray(), Is.EqualTo(expected.Lists!.Access.Entries.ToArray()));
        Assert.That((await Tree.Security.AccessAsync(_upload.File, AccessRights.Read, Bob)).Granted, Is.EqualTo(AccessRights.Read));
    }

    [Test]
    public async Task The_next_owner_deletes_the_file_a_day_after_its_last_write()
    {
        await SweepAfterAsync(20 * Hour);
        await WriteAsync(_upload.File, 0, Bytes("abc"));
        await ReopenAsync();
        await SweepAfterAsync(20 * Hour);
        Assert.That((await FindUploadAsync()).CanGoOn);

        await SweepAfterAsync(5 * Hour);
        Assert.That((await FindUploadAsync()).Row, Is.Null);
        Assert.That(await ListAsync(_draft.Directory), Has.None.Matches<(string Name, ulong)>(entry => entry.Name.Contains("upload")));
    }

    [Test]
    public async Task A_file_that_has_another_name_stays_and_so_does_one_that_has_taken_its_name()
    {
        await OkAsync(Tree.Names.RenameAsync(_draft.Directory, _upload.Name, _draft.Directory, "done"u8, Alice));
        var other = Made(await Tree.Inodes.MakeAsync(_draft with { Name = _upload.Name }, Bob));

        await SweepAfterAsync(48 * Hour);

        Assert.That((await FindUploadAsync()).Row, Is.Null);
        Assert.That(await FindAsync(_draft.Directory, "done"), Is.EqualTo(_upload.File));
        Assert.That((await Tree.Attributes.GetAsync(other)).Status, Is.EqualTo(FileStatus.Ok));
    }

    [Test]
    public async Task An_upload_does_not_go_on_in_a_restored_file()
    {
        await WriteAsync(_upload.File, 3, Bytes("def"));
        var withHole = Later();
        await WriteAsync(_upload.File, 0, Bytes("abc"));
        await OkAsync(Tree.Uploads.RecordAsync(_upload, 6, default));
        Assert.That((await FindUploadAsync()).CanGoOn);

        await RestoreAsync("/team", withHole);

        Assert.That((await FindUploadAsync()).CanGoOn, Is.False);
    }

    private async Task<FoundUpload> FindUploadAsync() => await Tree.Uploads.FindAsync(1, default);

    private Task SweepAfterAsync(int seconds)
    {
        Advance(seconds);
        return Tree.RunBackgroundRoundAsync();
    }
}
