using System.Text;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Kubernetes.Csi;

/// <summary>Claims through SMB shares of their whole volume.</summary>
public sealed class ClaimShareTests : CsiFixture
{
    private const uint Read = 0x1;
    private const uint Delete = 0x10000;

    [OneTimeSetUp]
    public async Task AddUsersAsync()
    {
        await AskAsync("POST users", new { name = "boss", password = Password, uid = 0 });
        await AskAsync("POST users", new { name = "plain", password = Password });
        await AskAsync("PUT shares/bypass", new { bypassTraverse = true });
    }

    [Test]
    public async Task The_limits_bind_for_root()
    {
        await CreateAsync("bound", With("maxFiles", "2"));
        using var smb = OpenSmb("boss");
        var file = smb.CreateFile(@"claims\bound\file");
        smb.WriteFile(file, 0, [1]);

        Assert.That(smb.Ask(Smb2Command.Write, Bodies.Write(file, Size, [1])).Status, Is.EqualTo(NtStatus.DiskFull));
        Assert.That(smb.Ask(Smb2Command.Create, Bodies.Create(@"claims\bound\more")).Status, Is.EqualTo(NtStatus.DiskFull));
        await AskAsync("PATCH volumes/files/claims/bound", new { sizeBytes = "2M" });
        Assert.That(smb.Ask(Smb2Command.Write, Bodies.Write(file, Size, [1])).Status, Is.EqualTo(NtStatus.Success));
    }

    [TestCase("claims"), TestCase(@"CLAIMS\Fixed")]
    public async Task Not_even_root_renames_or_deletes_the_directories(string path)
    {
        await CreateAsync("fixed");
        using var smb = OpenSmb("boss");
        var directory = smb.CreateFile(path, Delete, disposition: 1);

        Assert.That(smb.Ask(Smb2Command.SetInfo, Bodies.SetInfo(directory, 1, 10, Bodies.RenameContent("moved", false))).Status, Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(smb.Ask(Smb2Command.SetInfo, Bodies.SetInfo(directory, 1, 13, [1])).Status, Is.Not.EqualTo(NtStatus.Success));
        smb.CloseFile(directory);
        Assert.That(smb.Exists(path));
    }

    [TestCase("files"), TestCase("bypass")]
    public async Task A_user_reaches_neither_names_nor_content_now_or_in_a_snapshot(string share)
    {
        await CreateAsync("open", With("mode", "777"));
        using var root = OpenSmb("boss");
        root.WriteAll(@"claims\open\file", [7]);
        await AskAsync($"PUT volumes/files/snapshots/{share}");
        using var smb = OpenSmb("plain");
        await UntilAsync(() => Task.FromResult(smb.Connect(share).Status == NtStatus.Success));

        foreach (var top in new[] { "claims", "CLAIMS", $@".snapshots\{share}\claims" })
        {
            Assert.That(root.ReadAll(top + @"\open\file", 1), Is.EqualTo([7]));
            foreach (var path in new[] { top, top + @"\open", top + @"\open\file", top + @"\absent" })
                Assert.That(smb.Ask(Smb2Command.Create, Bodies.Create(path, Read, disposition: 1)).Status, Is.EqualTo(NtStatus.AccessDenied), path);
        }
    }

    [Test]
    public async Task The_snapshots_of_claims_are_not_listed()
    {
        await SnapAsync("hidden", (await CreateAsync("saved")).VolumeId);
        await AskAsync("PUT volumes/files/snapshots/shown");
        using var smb = OpenSmb("plain");

        var listing = smb.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(smb.CreateFile(".snapshots", Read, disposition: 1), "*"));
        Assert.That(Encoding.Unicode.GetString(listing.Message), Does.Contain("shown").And.Not.Contain("hidden"));
    }

    [TestCase("files"), TestCase("bypass")]
    public async Task A_user_who_watches_the_share_learns_no_names(string share)
    {
        await CreateAsync("watched", With("mode", "777"));
        using var root = OpenSmb("boss");
        using var smb = OpenSmb("plain");
        await UntilAsync(() => Task.FromResult(smb.Connect(share).Status == NtStatus.Success));
        var watch = smb.Send(Smb2Command.ChangeNotify, Bodies.ChangeNotify(smb.CreateFile("", Read, disposition: 1), filter: 1, tree: true));
        smb.AwaitInterim(watch);

        root.WriteAll($@"claims\watched\{share}", [1]);
        root.WriteAll($"public-{share}", [1]);

        Assert.That(Encoding.Unicode.GetString(smb.Await(watch).Message), Does.Contain("public").And.Not.Contain("watched"));
    }
}
