using Gateway.Protocol.Smb2;
using Gateway.SmbClient;
using Gateway.Tests.Smb.Commands;

namespace Gateway.Tests.MacOS;

public sealed class DeletedFileTests : HistoryHost
{
    [Test]
    public void Deleted_files_are_listed_with_their_resource_fork_and_Finder_information()
    {
        var info = new byte[AfpMetadata.Bytes];
        AfpMetadata.WriteBlank(info);
        "TEXTttxt"u8.CopyTo(info.AsSpan(AfpMetadata.FinderInfoOffset));
        MacHost.Greeted(Session).WriteAll("f:AFP_AfpInfo", info);
        Session.WriteAll("f:AFP_Resource", "fork"u8);
        Later();
        Session.CloseFile(Session.CreateFile("f", 0x10000, OpenOnly, options: 0x1000));
        Later();

        var record = MacHost.Browse(Session, @".snapshots\deleted")["f"];
        Assert.That(BitConverter.ToInt64(record, 70), Is.EqualTo(4));
        Assert.That(record[78..86], Is.EqualTo("TEXTttxt"u8.ToArray()));
    }

    [Test]
    public void Decomposed_names_are_found_in_the_history()
    {
        Session.CloseFile(Session.CreateDirectory("a\u0308"));
        Session.WriteAll("a\u0308\\o\u0308", "old"u8);
        var then = Later();
        Advance(1);
        Session.CloseFile(Session.CreateFile("a\u0308\\o\u0308", 0x10000, OpenOnly, options: 0x1000));
        Later();

        MacHost.Greeted(Session);
        Assert.That(Read("\u00E4\\\u00F6", then), Is.EqualTo("old"));
        Assert.That(Read("\u00E4\\.snapshots\\deleted\\\u00F6"), Is.EqualTo("old"));
    }
}
