using Gateway.FileSystem;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Attributes, paths, traversal and share modes of CREATE (MS-FSA 2.1.5.1).</summary>
public sealed class CreateFileTests : RequestHost
{
    private const uint NonDirectoryOption = 0x40;
    private const uint SharesAllButDeletion = 3;

    [TestCase(0x20000u), TestCase(0x80000u), TestCase(0x100000u), TestCase(0x400000u)]
    public void Attributes_that_are_not_supported_are_dropped(uint attribute)
    {
        var reply = Alice.Ask(Smb2Command.Create, Bodies.Create("f", attributes: attribute | 2)).Require(NtStatus.Success);
        Assert.That((Smb2FileAttributes)reply.U32(56), Is.EqualTo(Smb2FileAttributes.Hidden | Smb2FileAttributes.Archive));
    }

    [TestCase(0x8u), TestCase(0x40u)]
    public void No_file_is_a_volume_label_or_a_device(uint attribute) =>
        Assert.That(Alice.Ask(Smb2Command.Create, Bodies.Create("f", attributes: attribute)).Status, Is.EqualTo(NtStatus.InvalidParameter));

    [Test]
    public async Task Paths_mean_what_they_mean_to_Windows()
    {
        Alice.CloseFile(Alice.CreateDirectory("d"));
        Alice.WriteAll(@"d\f", "x"u8);
        (string Path, uint Disposition, uint Options, NtStatus Status)[] cases =
        [
            ("d::$INDEX_ALLOCATION", 1, 0, NtStatus.Success),
            ("d:$I30:$INDEX_ALLOCATION", 1, DirectoryOption, NtStatus.Success),
            (@"d::$INDEX_ALLOCATION\f", 1, 0, NtStatus.Success),
            (@"d\f::$INDEX_ALLOCATION", 1, 0, NtStatus.NotADirectory),
            ("made::$INDEX_ALLOCATION", 2, 0, NtStatus.Success),
            (@"d\.\f", 1, 0, NtStatus.Success),
            (@"d\", 3, 0, NtStatus.Success),
            (@"d\", 1, NonDirectoryOption, NtStatus.ObjectNameInvalid),
            (@"d\f\", 1, 0, NtStatus.ObjectNameInvalid),
            (@"d\f\", 5, 0, NtStatus.ObjectNameInvalid),
            (@"d\f\", 1, DirectoryOption, NtStatus.NotADirectory),
            (@"new\", 2, 0, NtStatus.ObjectNameInvalid),
            (@"new\", 2, DirectoryOption, NtStatus.Success),
        ];
        foreach (var (path, disposition, options, status) in cases)
            Assert.That(TryOpen(Alice, path, Reading, disposition, options), Is.EqualTo(status), $"{path} {disposition} {options}");
        Assert.That((await DescribeAsync("made")).Type, Is.EqualTo(InodeType.Directory));
    }

    [Test]
    public void Patterns_of_DOS_find_their_files()
    {
        Alice.WriteAll("a.txt", "x"u8);
        Alice.WriteAll("README", "x"u8);
        Assert.That(List(Alice, "", "<txt").Keys, Is.EqualTo(new[] { "a.txt" }));
        Assert.That(List(Alice, "", "*.*").Keys, Is.SupersetOf(new[] { "a.txt", "README" }));
    }

    [Test]
    public async Task With_the_share_option_a_list_does_not_close_the_way_but_a_mode_does()
    {
        Alice.CloseFile(Alice.CreateDirectory("a"));
        Alice.WriteAll(@"a\b", "x"u8);
        Alice.WriteAll(@"a\own", "x"u8);
        var owner = Allow(SecurityOf(Alice, "a").Owner!);
        SetList(Alice, @"a\own", owner);
        SetList(Alice, "a", owner);
        Assert.That(TryOpen(Enter(2, "bob"), @"a\b"), Is.EqualTo(NtStatus.AccessDenied));

        var bob = Enter(3, "bob", await ShareAsync(share => share with { BypassesTraversal = true }));
        Assert.That(TryOpen(bob, @"a\b"), Is.EqualTo(NtStatus.Success));
        Assert.That(TryOpen(bob, "a"), Is.EqualTo(NtStatus.AccessDenied));
        Assert.That(TryOpen(bob, @"a\own"), Is.EqualTo(NtStatus.AccessDenied));

        // Not 700: the list is shown as that, and a chmod that changes nothing keeps the list.
        await ChangeAsync(new AttributeChanges { Mode = 0x140 }, "a");
        Assert.That(TryOpen(bob, @"a\b"), Is.EqualTo(NtStatus.AccessDenied));
    }

    [TestCase("f:s"), TestCase("f:new")]
    public void A_stream_must_share_the_deletion_of_its_file(string stream)
    {
        Alice.WriteAll("f:s", "x"u8);
        Alice.CreateFile("f", Delete);
        Assert.That(TryOpen(Alice, stream, disposition: 3, share: SharesAllButDeletion), Is.EqualTo(NtStatus.SharingViolation));
        Assert.That(TryOpen(Alice, stream, disposition: 3), Is.EqualTo(NtStatus.Success));
    }

    [TestCase(0x80u, NtStatus.Success)]
    [TestCase(Reading, NtStatus.SharingViolation)]
    public void Only_a_stream_that_is_open_for_data_prevents_the_deletion_of_its_file(uint access, NtStatus status)
    {
        Alice.CreateFile("f:s", access, share: SharesAllButDeletion);
        Assert.That(TryOpen(Alice, "f", Delete), Is.EqualTo(status));
    }
}
