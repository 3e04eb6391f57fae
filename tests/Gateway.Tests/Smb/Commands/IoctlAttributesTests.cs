using System.Text;
using Gateway.Protocol.Smb2;
using Gateway.Replication.Store;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>The list of previous versions, FSCTL_SRV_ENUMERATE_SNAPSHOTS.</summary>
[TestFixture]
public sealed class IoctlAttributesTests : HistoryHost
{
    private const uint EnumerateSnapshots = 0x144064;
    private const int OutputAt = 48;

    [Test]
    public void AFileHasATimeForEachVersionAndADirectoryThoseOfItsList()
    {
        var versions = new List<long>();
        Session.WriteAll("f", "0"u8);
        for (var change = 1; change <= 3; change++)
        {
            Advance(100);
            versions.Insert(0, Later());
            Session.WriteAll("f", Encoding.ASCII.GetBytes($"{change}"));
        }

        Assert.That(Times("f"), Is.EqualTo(versions.Select(Token)));
        Assert.That(versions.Select(time => Read("f", time)), Is.EqualTo(new[] { "2", "1", "0" }));

        Advance(3600);
        Session.WriteAll("g", "g"u8);
        Advance(3600);
        var times = Times("");
        Assert.That(times, Has.Length.EqualTo(2).And.Ordered.Descending);
        Assert.That(times, Has.All.Matches(@"^@GMT-\d{4}\.\d\d\.\d\d-\d\d\.00\.00$"));
        Assert.That(Times("g"), Is.Empty);
    }

    [Test]
    public void TooLittleRoomGetsTheCountAndTheSizeNeeded()
    {
        Session.WriteAll("f", "0"u8);
        Later();
        Session.WriteAll("f", "1"u8);
        var file = Open("f").Require(NtStatus.Success).FileId;

        Assert.That(Ask(file, 15).Status, Is.EqualTo(NtStatus.InvalidParameter));
        foreach (var (space, returned) in new[] { (16u, 0u), (63u, 0u), (64u, 1u) })
        {
            var answer = Ask(file, space).Require(NtStatus.Success);
            Assert.That(
                (answer.U32(OutputAt), answer.U32(OutputAt + 4), answer.U32(OutputAt + 8)), Is.EqualTo((1u, returned, 52u)), $"{space} bytes");
        }
    }

    [Test]
    public void WhatCannotBeReadYetIsAskedForAgain()
    {
        Session.WriteAll("f", "0"u8);
        Advance(3600);
        Store.Interfere = call => call == StoreCall.OpenHistory ? new StoreInterference(StoreOutcome.Unavailable) : null;
        foreach (var name in new[] { "f", "" })
            Assert.That(Ask(Open(name).Require(NtStatus.Success).FileId, 65536).Status, Is.EqualTo(NtStatus.FileNotAvailable), name);
    }

    private SmbReply Ask(SmbFileId file, uint outputMax) =>
        Session.Ask(Smb2Command.Ioctl, Bodies.Ioctl(EnumerateSnapshots, file, [], outputMax));

    private string[] Times(string name)
    {
        var file = Open(name).Require(NtStatus.Success).FileId;
        var answer = Ask(file, 65536).Require(NtStatus.Success);
        var text = Encoding.Unicode.GetString(answer.Body.Slice(OutputAt + 12, (int)answer.U32(OutputAt + 8)));
        return text.Split('\0', StringSplitOptions.RemoveEmptyEntries);
    }
}
