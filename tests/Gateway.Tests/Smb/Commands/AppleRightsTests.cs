using Gateway.FileSystem;
using Gateway.FileSystem.Security;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Smb.Commands;

/// <summary>Modes that macOS sends, and the rights that its listings show.</summary>
public sealed class AppleRightsTests : RequestHost
{
    private const ulong OffersModes = 8;
    private const uint Umask022 = 0x1A4;

    private static readonly AccessControlEntry ModeEntry =
        new(AceType.AccessDenied, AceFlags.None, AccessMask.None, new Sid(5, 88, 3, Umask022));

    [TestCase(false), TestCase(true)]
    public async Task Modes_are_offered_and_applied_only_with_the_share_option(bool hasModes)
    {
        var mac = Enter(2, share: await ShareAsync(share => share with { HasAppleModes = hasModes }));
        Assert.That(Greet(mac) & OffersModes, Is.EqualTo(hasModes ? OffersModes : 0));

        mac.WriteAll("f", "x"u8);
        await ChangeAsync(new AttributeChanges { Mode = 0x1B0 }, "f");
        SetList(mac, "f", [.. SecurityOf(mac, "f").Dacl!.Entries, ModeEntry]);
        var file = await DescribeAsync("f");
        Assert.That((file.Mode, file.HasDescriptor), Is.EqualTo((hasModes ? Umask022 : 0x1B0, false)));
    }

    [TestCase(false), TestCase(true)]
    public async Task A_new_file_keeps_its_inherited_list(bool hasModes)
    {
        var mac = Enter(2, share: await ShareAsync(share => share with { HasAppleModes = hasModes }));
        Greet(mac);
        mac.CloseFile(mac.CreateDirectory("d"));
        SetList(mac, "d", Allow(SecurityOf(mac, "d").Owner!, AceFlags.ObjectInherit));
        mac.WriteAll(@"d\f", "x"u8);
        var inherited = SecurityOf(Alice, @"d\f").Dacl!;

        SetList(mac, @"d\f", [.. inherited.Entries, ModeEntry]);
        Assert.That(SecurityOf(Alice, @"d\f").Dacl, Is.EqualTo(inherited));
        Assert.That((await DescribeAsync("d", "f")).Mode & 0x3F, Is.Zero);
    }

    [TestCase(false), TestCase(true)]
    public async Task A_list_of_only_the_mode_is_never_stored(bool isMac)
    {
        if (isMac) Greet(Alice);
        Alice.WriteAll("set", "x"u8);
        SetList(Alice, "set", ModeEntry);
        Alice.CloseFile(Alice.CreateFile("made", contexts: Bodies.CreateContext("SecD", DescriptorOf(ModeEntry))));

        foreach (var name in new[] { "set", "made" })
        {
            Assert.That(TryOpen(Alice, name, access: 3), Is.EqualTo(NtStatus.Success), name);
            Assert.That((await DescribeAsync(name)).HasDescriptor, Is.False, name);
        }
    }

    [Test]
    public async Task A_listing_has_the_tag_of_a_link_and_the_rights_of_each_file()
    {
        Alice.WriteAll("open", "x"u8);
        Alice.WriteAll("closed", "x"u8);
        await ChangeAsync(new AttributeChanges { Mode = 0x180 }, "closed");
        await Host.Tree.Inodes.MakeSymbolicLinkAsync(Host.Tree.Root, "link"u8, "open"u8, default, Caller.Root);
        var bob = Enter(2, "bob");
        Greet(bob);

        var listed = List(bob, "").ToDictionary(entry => entry.Key, entry => BitConverter.ToUInt32(entry.Value, 64));
        Assert.That(listed["link"], Is.EqualTo(0xA000000C));
        Assert.That((listed["open"] & 3, listed["closed"] & 3), Is.EqualTo((3, 0)));
        foreach (var name in new[] { "open", "closed" })
        {
            var opened = bob.Ask(Smb2Command.Create, Bodies.Create(name, 0x80, 1, contexts: Bodies.CreateContext("MxAc", [])));
            Assert.That(listed[name], Is.EqualTo(BitConverter.ToUInt32(opened.CreateContext("MxAc")!, 4)), name);
        }
    }

    /// <summary>Sends the context AAPL as macOS does, and returns the capabilities of the server.</summary>
    private static ulong Greet(SmbSession session)
    {
        var query = Bodies.CreateContext("AAPL", new MessageWriter().U32(1).U32(0).U64(7).U64(15).ToArray());
        var reply = session.Ask(Smb2Command.Create, Bodies.Create("", Reading, 1, contexts: query)).Require(NtStatus.Success);
        session.CloseFile(reply.FileId);
        return BitConverter.ToUInt64(reply.CreateContext("AAPL")!, 16);
    }
}
