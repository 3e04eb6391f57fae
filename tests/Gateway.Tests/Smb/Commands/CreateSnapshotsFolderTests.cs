using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.Protocol.Smb2;
using Gateway.Smb.Trees;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Data with a directory <c>.snapshots</c> of its own is copied in.</summary>
[TestFixture]
public sealed class CreateSnapshotsFolderTests : HistoryHost
{
    private const uint CreateOnly = 2;
    private const uint OpenIf = 3;
    private const uint OverwriteIf = 5;
    private const uint Directory = 1;

    private InodeId _data;

    private bool IsReal => Host.Tree.Opens.Names.Find(_data, FolderNames.Snapshots) is not null;

    [SetUp]
    public void MakeDirectory()
    {
        Session.CloseFile(Session.CreateDirectory("data"));
        _data = Host.Tree.Opens.Names.Find(Host.Tree.Root, "data"u8)!.Value;
    }

    [Test]
    public void AClientThatFindsTheNameTakenFillsARealDirectory([Values(CreateOnly, OpenIf)] uint disposition)
    {
        Session.CloseFile(Open("data\\.snapshots").Require(NtStatus.Success).FileId);
        Assert.That(Open("data\\.snapshots\\1").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(IsReal, Is.False);

        Session.CloseFile(Open("data\\.snapshots\\1", null, Reading, disposition, Directory).Require(NtStatus.Success).FileId);
        Session.WriteAll("data\\.snapshots\\1\\info.xml", "first"u8);
        var then = Later();
        Session.WriteAll("data\\.snapshots\\1\\info.xml", "other"u8);

        Assert.That((IsReal, Read("data\\.snapshots\\1\\info.xml")), Is.EqualTo((true, "other")));
        Assert.That(Read($"data\\.nasgate-snapshots\\{TimeName.Format(then)}\\.snapshots\\1\\info.xml"), Is.EqualTo("first"));
        Assert.That(Make("data\\.nasgate-snapshots\\2"), Is.EqualTo(NtStatus.MediaWriteProtected));
    }

    [Test]
    public void AFileMakesItRealToo() =>
        Assert.That((Make("DATA\\.Snapshots\\info.xml"), IsReal), Is.EqualTo((NtStatus.Success, true)));

    [TestCase(".snapshots\\Thumbs.db")]
    [TestCase(".snapshots\\DESKTOP.INI")]
    [TestCase(".snapshots\\.DS_Store")]
    [TestCase(".snapshots\\1\\info.xml")]
    [TestCase(".nasgate-snapshots\\1")]
    public void OtherWritesAreRefused(string path) =>
        Assert.That((Make($"data\\{path}"), IsReal), Is.EqualTo((NtStatus.MediaWriteProtected, false)));

    [Test]
    public async Task AHistoryIsNotHidden([Values] bool isOfDeletion)
    {
        Session.WriteAll("data\\plan", "first"u8);
        Later();
        if (isOfDeletion) await Host.Tree.Names.RemoveAsync(_data, "plan"u8.ToArray(), Caller.Root);
        else await Host.Tree.History!.Snapshots.TakeAsync("kept", SnapshotKind.Manual);
        Assert.That((Make("data\\.snapshots\\1"), IsReal), Is.EqualTo((NtStatus.MediaWriteProtected, false)));
    }

    [Test]
    public async Task ItTakesTheRightToMakeADirectory()
    {
        await Host.Tree.Attributes.SetAsync(_data, new AttributeChanges { Uid = 0, Gid = 0, Mode = 0x1ED }, null, Caller.Root);
        Assert.That((Make("data\\.snapshots\\1"), IsReal), Is.EqualTo((NtStatus.MediaWriteProtected, false)));
    }

    [Test]
    public void AReadOnlyShareMakesNothing()
    {
        Host.Server.Shares.Add([new Share { Name = "reading", Files = Host.Tree, IsReadOnly = true }]);
        using var reader = Host.Open(2, share: "reading");
        var reply = reader.Ask(Smb2Command.Create, Bodies.Create("data\\.snapshots\\1", Reading, OpenIf, Directory));
        Assert.That((reply.Status, IsReal), Is.EqualTo((NtStatus.MediaWriteProtected, false)));
    }

    [Test]
    public async Task WithoutHistoryAMissingDirectoryIsNotMade()
    {
        await Host.Tree.History!.KeepAsync(null);
        Assert.That((Make("data\\.snapshots\\1"), IsReal), Is.EqualTo((NtStatus.ObjectPathNotFound, false)));
    }

    private NtStatus Make(string path) => Open(path, null, ReadingAndWriting, OverwriteIf).Status;
}
