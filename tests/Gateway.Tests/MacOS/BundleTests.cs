using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.MacOS;

/// <summary>Applications and frameworks are copied to a share and back.</summary>
public sealed class BundleTests : MacHost
{
    private const string Quarantine = "Current:com.apple.quarantine";
    private const long Date = 132_000_000_000_000_000;

    [SetUp]
    public async Task MakeLinkAsync()
    {
        Mac.CloseFile(Mac.CreateDirectory("A"));
        await Host.Tree.Inodes.MakeSymbolicLinkAsync(Host.Tree.Root, "Current"u8, "A"u8, default, Caller.Root);
    }

    [TestCase(2u), TestCase(3u), TestCase(5u)]
    public async Task A_link_has_extended_attributes_of_its_own(uint disposition)
    {
        var stream = Mac.CreateFile(Quarantine, disposition: disposition, options: OpenReparsePoint);
        Mac.WriteFile(stream, 0, "0083"u8);
        Mac.CloseFile(stream);

        var link = Mac.CreateFile("Current", 0x80, OpenOnly, OpenReparsePoint);
        Assert.That(System.Text.Encoding.Unicode.GetString(Query(Mac, link, 22)), Does.Contain(":com.apple.quarantine:$DATA"));
        stream = Mac.CreateFile(Quarantine, Reading | Delete, OpenOnly, OpenReparsePoint);
        Assert.That(Mac.ReadFile(stream, 0, 10), Is.EqualTo("0083"u8.ToArray()));
        Assert.That((await DescribeAsync("A")).HasStreams, Is.False);

        Assert.That(Set(Mac, stream, 13, [1]), Is.EqualTo(NtStatus.Success));
        Mac.CloseFile(stream);
        var left = await DescribeAsync("Current");
        Assert.That((left.Type, left.HasStreams), Is.EqualTo((InodeType.SymbolicLink, false)));
    }

    [Test]
    public async Task They_are_removed_with_the_link()
    {
        var before = (await Host.Tree.Attributes.GetStatisticsAsync(Host.Tree.Root, Caller.Root)).Statistics;
        Mac.CloseFile(Mac.CreateFile(Quarantine, options: OpenReparsePoint));
        Assert.That((await Host.Tree.Names.RemoveAsync(Host.Tree.Root, "Current"u8, Caller.Root)).Status, Is.EqualTo(FileStatus.Ok));
        var after = (await Host.Tree.Attributes.GetStatisticsAsync(Host.Tree.Root, Caller.Root)).Statistics;
        Assert.That(after.TotalInodes - after.FreeInodes, Is.EqualTo(before.TotalInodes - before.FreeInodes - 1));
    }

    [Test]
    public async Task Only_who_may_write_the_directory_changes_them()
    {
        Mac.CloseFile(Mac.CreateFile(Quarantine, options: OpenReparsePoint));
        await ChangeAsync(new AttributeChanges { Mode = 0x1ED });
        Assert.That(TryOpen(Alice, Quarantine, options: OpenReparsePoint), Is.EqualTo(NtStatus.Success));
        Assert.That(TryOpen(Alice, Quarantine, access: 2, options: OpenReparsePoint), Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(TryOpen(Alice, Quarantine, disposition: 5, options: OpenReparsePoint), Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(TryOpen(Alice, "Current:new", disposition: 3, options: OpenReparsePoint), Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public async Task Without_the_option_a_new_stream_belongs_to_the_target()
    {
        Alice.CloseFile(Alice.CreateFile("Current:s", disposition: 2));
        Assert.That(((await DescribeAsync("A")).HasStreams, (await DescribeAsync("Current")).HasStreams), Is.EqualTo((true, false)));
    }

    /// <summary>lutimes: smbfs_setattr sends the listed attributes back with the date.</summary>
    [Test]
    public void A_link_to_a_directory_takes_a_date_and_is_listed_with_it()
    {
        var link = Mac.CreateFile("Current", 0x180, OpenOnly, OpenReparsePoint);
        Assert.That(Set(Mac, link, BasicClass, Basic(Date, 0x430)), Is.EqualTo(NtStatus.Success));
        Assert.That(BitConverter.ToInt64(List(Mac, "")["Current"], 24), Is.EqualTo(Date));
        Assert.That(List(Alice, "")["Current"][24..32], Is.EqualTo(List(Alice, "")["A"][24..32]), "others see the target");
    }

    /// <summary>The client ignores mode 0, and then makes up one that is executable (smb_get_uid_gid_mode).</summary>
    [TestCase(false, 0), TestCase(true, 0x81B6)]
    public async Task A_mode_is_listed_only_where_the_Mac_can_set_it(bool hasModes, int mode)
    {
        await StoreAsync("program");
        var mac = Greeted(Enter(2, share: await ShareAsync(share => share with { HasAppleModes = hasModes })));
        Assert.That(BitConverter.ToUInt16(List(mac, "")["program"], 94), Is.EqualTo(mode));
    }

    /// <summary>Anything else would become the attribute com.apple.FinderInfo, which codesign rejects.</summary>
    [Test]
    public void Without_Finder_information_the_listing_has_zeros()
    {
        Mac.WriteAll("plain", "x"u8);
        Mac.WriteAll("tagged:tag", "x"u8);
        var blank = new byte[AfpMetadata.Bytes];
        AfpMetadata.WriteBlank(blank);
        Mac.WriteFile(Mac.CreateFile("cleared:AFP_AfpInfo"), 0, blank);

        var listed = List(Mac, "");
        Assert.That(listed, Has.Count.EqualTo(7));
        foreach (var (name, record) in listed) Assert.That(record[78..94], Is.All.Zero, name);
    }
}
