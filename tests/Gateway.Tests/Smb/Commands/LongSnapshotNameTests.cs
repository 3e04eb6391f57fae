using System.Text;
using Gateway.FileSystem.History;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

public sealed class LongSnapshotNameTests : HistoryHost
{
    [Test]
    public void A_name_has_at_most_200_bytes()
    {
        var longest = new string('名', 66) + "ab";
        Assert.That((SnapshotName.Check(longest), SnapshotName.Check(longest + "c")?.Contains("200 bytes")), Is.EqualTo(((string?)null, true)));
    }

    [Test]
    public async Task A_longer_one_of_an_earlier_version_is_listed_read_and_removed([Values(85, 86, 100)] int letters)
    {
        var (name, snapshots) = (new string('名', letters), Host.Tree.History!.Snapshots);
        Session.WriteAll("f", "then"u8);
        await snapshots.TakeAsync(name, SnapshotKind.Manual);
        Session.WriteAll("f", "next"u8);
        var entry = SnapshotName.EntryOf(snapshots.List().Single());

        var listing = Session.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(Open(".snapshots").Require(NtStatus.Success).FileId, "*")).Require(NtStatus.Success);
        Assert.That(listing.Body.IndexOf(Encoding.Unicode.GetBytes(entry)), Is.Positive);
        Assert.That((Read($@".snapshots\{entry}\f"), entry == name, SnapshotName.MayExist(name)), Is.EqualTo(("then", letters == 85, true)));
        Assert.That(await snapshots.DeleteAsync(name), Is.EqualTo(Gateway.FileSystem.FileStatus.Ok));
    }
}
