using System.Text;
using Gateway.EtcdServer;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;
using Gateway.Hosting.Serving;
using Gateway.Identity.Users;
using Gateway.Nfs.Exports;
using Gateway.Protocol.Smb2;
using Gateway.Protocol.Smb2.Information;
using Gateway.Replication.Store;
using Gateway.Settings;
using Gateway.SmbClient;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Hosting.Serving;

/// <summary>The directories of shares and exports, as an ordinary user meets them over SMB.</summary>
public sealed class ServedFolderTests
{
    private const string User = "eve";
    private const string Password = "Pass1word!";
    private const uint DeleteAccess = 0x10080;
    private const uint Existing = 1;
    private const uint DeleteOnClose = 0x1000;

    private ControlDirectory _control = null!;
    private FileServer _server = null!;
    private SmbSession _eve = null!;

    private FileTree Tree => _server.Find("files")!;

    [SetUp]
    public async Task SetUp()
    {
        _control = new ControlDirectory();
        var users = _control.Users();
        await users.AddAsync(new NewUser(User, Password), default);
        Assert.That(ShareSettings.TryParse("files,closed=Accounting,monday=.snapshots/mon/team,times=team/.snapshots", out var shares));
        var options = LocalGateway.Options() with { KeepsHistory = true, Smb = new SmbOptions { Port = FreePort.Find(), Shares = shares } };
        _server = new FileServer(options, ControlDirectory.Secret(), users, TimeProvider.System, NullLoggerFactory.Instance);
        await _server.OpenAsync("files", new MemoryVolumeStore(), default);
        var open = new AttributeChanges { Mode = 0x1FF };
        await Tree.Attributes.SetAsync(Tree.Root, open, null, Caller.Root);
        foreach (var name in new[] { "Accounting", "team" })
            await Tree.Inodes.MakeDirectoryAsync(Tree.Root, Encoding.UTF8.GetBytes(name), open, Caller.Root);
        _eve = SmbSession.Open(_server.Protocols!.SmbAddress!, User, Password, "files");
    }

    [TearDown]
    public async Task TearDown()
    {
        _eve.Dispose();
        await _server.DisposeAsync();
        _control.Dispose();
    }

    [Test]
    public async Task A_shared_folder_is_neither_renamed_nor_deleted_until_it_is_shared_no_more()
    {
        Assert.That(Open("accounting", DeleteAccess, Existing, DeleteOnClose), Is.EqualTo(NtStatus.AccessDenied));
        var folder = _eve.CreateFile("accounting", DeleteAccess, Existing);
        var rename = Bodies.SetInfo(folder, 1, (byte)FileInformationClass.Rename, Bodies.RenameContent("Old", replace: false));
        _eve.Ask(Smb2Command.SetInfo, rename).Require(NtStatus.AccessDenied);
        _eve.Ask(Smb2Command.SetInfo, Bodies.SetInfo(folder, 1, (byte)FileInformationClass.Disposition, [1])).Require(NtStatus.AccessDenied);

        await _server.ShareAsync(ShareSettings.Default);
        _eve.Ask(Smb2Command.SetInfo, rename).Require(NtStatus.Success);
    }

    [Test]
    public async Task A_missing_folder_is_reported_and_left_to_an_administrator()
    {
        await _server.ExportAsync([ExportOptions.Default("files") with { Directory = "later" }]);
        Assert.That(Open("later", 0x1200A9, disposition: 2, options: 1), Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(
            (await _server.FindMissingFoldersAsync(default)).Select(missing => $"{missing.Folder.Name} {missing.Problem}"),
            Is.EqualTo(new[] { "/files does not exist", "monday does not exist", "times is not a single snapshot" }));
    }

    [Test]
    public void A_share_of_the_list_of_snapshots_leads_nowhere() => _eve.Connect("times").Require(NtStatus.BadNetworkName);

    [Test]
    public async Task A_share_of_a_snapshot_is_read_only_and_ends_with_the_snapshot()
    {
        _eve.WriteAll(@"team\plan", "one"u8);
        await Tree.History!.Snapshots.TakeAsync("mon", SnapshotKind.Manual);
        var team = (await Tree.Directories.LookupAsync(Tree.Root, "team"u8, Caller.Root)).Attributes.Inode;
        await Tree.Names.RemoveAsync(team, "plan"u8, Caller.Root);
        Assert.That((await Tree.Names.RemoveDirectoryAsync(Tree.Root, "team"u8, Caller.Root)).Status, Is.EqualTo(FileStatus.Ok));

        _eve.Connect("monday").Require(NtStatus.Success);
        Assert.That(_eve.ReadAll("plan", 3), Is.EqualTo("one"u8.ToArray()));
        var root = _eve.CreateFile("", 0x1200A9, Existing);
        _eve.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(root, "plan")).Require(NtStatus.Success);
        _eve.Ask(Smb2Command.QueryInfo, Bodies.QueryInfo(root, 2, (byte)FileSystemInformationClass.FullSize)).Require(NtStatus.Success);
        Assert.That(Open("new", 0x12019F, disposition: 2, options: 0), Is.EqualTo(NtStatus.MediaWriteProtected));
        Assert.That(Open("plan", DeleteAccess, Existing, DeleteOnClose), Is.EqualTo(NtStatus.MediaWriteProtected));

        await Tree.History.Snapshots.DeleteAsync("mon");
        Assert.That(Open("plan", 0x120089, Existing, 0), Is.EqualTo(NtStatus.ObjectPathNotFound));
    }

    private NtStatus Open(string name, uint access, uint disposition, uint options) =>
        _eve.Ask(Smb2Command.Create, Bodies.Create(name, access, disposition, options, 7, 0)).Status;
}
