using System.Buffers.Binary;
using System.Text;
using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>What clients see of the symbolic links that NFS has made: clients with and without support for links.</summary>
[TestFixture]
public sealed class SymbolicLinkTests
{
    private const uint Reading = 0x120089;
    private const uint OpenOnly = 1;
    private const uint OpenReparsePoint = 0x200000;
    private const byte IdFullDirectory = 38;
    private const uint SymbolicLinkTag = 0xA000000C;

    private SmbHost _host = null!;
    private SmbSession _session = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _host = await SmbHost.StartAsync();
        _session = _host.Open(1);
        _session.WriteAll("top.txt", "content"u8);
        _session.CloseFile(_session.CreateDirectory("sub"));
        _session.WriteAll("sub\\leaf", "leaf"u8);
        foreach (var (name, target) in new[] { ("l", "top.txt"), ("sl", "sub"), ("dangling", "nothing"), ("out", "/etc/passwd") })
        {
            await _host.Tree.Inodes.MakeSymbolicLinkAsync(
                _host.Tree.Root, Encoding.UTF8.GetBytes(name), Encoding.UTF8.GetBytes(target), default, Caller.Root);
        }
    }

    [TearDown]
    public async Task StopAsync()
    {
        _session.Dispose();
        await _host.DisposeAsync();
    }

    [Test]
    public void LinksAreFollowedForReadingAndWriting()
    {
        Assert.That(_session.ReadAll("l", 100), Is.EqualTo("content"u8.ToArray()));
        Assert.That(_session.ReadAll("sl\\leaf", 100), Is.EqualTo("leaf"u8.ToArray()));
        _session.WriteAll("l", "other"u8);
        _session.WriteAll("sl\\new", "new"u8);
        Assert.That(_session.ReadAll("top.txt", 100), Is.EqualTo("other"u8.ToArray()));
        Assert.That(_session.ReadAll("sub\\new", 100), Is.EqualTo("new"u8.ToArray()));
        Assert.That(Open("dangling").Status, Is.EqualTo(NtStatus.ObjectNameNotFound));
        Assert.That(Open("dangling\\x").Status, Is.EqualTo(NtStatus.ObjectPathNotFound));
        Assert.That(Open("out").Status, Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public void AFileIsRenamedThroughALinkToADirectory()
    {
        var file = _session.CreateFile("top.txt", access: 0x110080, disposition: OpenOnly);
        _session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, 1, 10, Bodies.RenameContent("sl\\moved", replace: false)))
            .Require(NtStatus.Success);
        _session.CloseFile(file);
        Assert.That(_session.ReadAll("sub\\moved", 100), Is.EqualTo("content"u8.ToArray()));
    }

    /// <summary>
    /// The request of the Linux kernel (fs/smb/client/smb2inode.c, smb2_query_path_info): with the file's id, in one message.
    /// </summary>
    [Test]
    public void WhoLooksWhatStandsThereIsToldOfTheLink()
    {
        var look = Bodies.Create("l", access: 0x80, disposition: OpenOnly, contexts: Bodies.CreateContext("QFid", []));
        _session.SendProtected(
            _session.Chain(
                related: true,
                (Smb2Command.Create, look),
                (Smb2Command.QueryInfo, Bodies.QueryInfo(SmbFileId.Related, 1, 18)),
                (Smb2Command.Close, Bodies.Close(SmbFileId.Related))));
        Assert.That(_session.Receive()![0].Status, Is.EqualTo(NtStatus.StoppedOnSymlink));

        // The same request by a library that does not support links.
        Assert.That(Open("l", access: 0x80).Status, Is.EqualTo(NtStatus.Success));
        var link = _session.CreateFile("l", access: 0x80, disposition: OpenOnly, options: OpenReparsePoint);
        _session.Ask(Smb2Command.Ioctl, Bodies.Ioctl(0x900A8, link, [])).Require(NtStatus.Success);
    }

    [Test]
    public void AListingShowsTheTargetAndTheLink()
    {
        var link = Listed("l");
        Assert.That(link.Attributes, Is.EqualTo(Smb2FileAttributes.Archive | Smb2FileAttributes.ReparsePoint));
        Assert.That(link.Size, Is.EqualTo(7));
        Assert.That(link.Tag, Is.EqualTo(SymbolicLinkTag));
        Assert.That(Listed("sl").Attributes, Is.EqualTo(Smb2FileAttributes.Directory | Smb2FileAttributes.ReparsePoint));
        Assert.That(Listed("dangling").Attributes, Is.EqualTo(Smb2FileAttributes.ReparsePoint));
        Assert.That(Listed("out").Attributes, Is.EqualTo(Smb2FileAttributes.ReparsePoint));
    }

    private SmbReply Open(string name, uint access = Reading) =>
        _session.Ask(Smb2Command.Create, Bodies.Create(name, access, OpenOnly));

    /// <summary>MS-FSCC 2.4.20.</summary>
    private (long Size, Smb2FileAttributes Attributes, uint Tag) Listed(string name)
    {
        var directory = _session.CreateDirectory("");
        var record = _session.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(directory, name, IdFullDirectory))
            .Require(NtStatus.Success).Body[8..];
        return (
            BinaryPrimitives.ReadInt64LittleEndian(record[40..]),
            (Smb2FileAttributes)BinaryPrimitives.ReadUInt32LittleEndian(record[56..]),
            BinaryPrimitives.ReadUInt32LittleEndian(record[64..]));
    }
}
