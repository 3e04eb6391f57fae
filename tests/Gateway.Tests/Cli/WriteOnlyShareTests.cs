using System.Text;
using Gateway.Protocol.Smb2;
using Gateway.SmbClient;

namespace Gateway.Tests.Cli;

/// <summary>Guests add files to a share, and reach none of the others.</summary>
public sealed class WriteOnlyShareTests : OfficeFixture
{
    private const uint Delete = 0x10000;
    private const uint ReadAttributes = 0x80;
    private const uint MaximumAllowed = 0x2000000;
    private const uint Existing = 1;
    private const byte Rename = 10;
    private const byte Link = 11;
    private const byte Disposition = 13;

    [OneTimeSetUp]
    public async Task ScanAsync()
    {
        await RunAsync("share add Scans --write sales --guests write-only");
        using var scanner = Open("guest", "Scans");
        scanner.CloseFile(scanner.CreateDirectory("tray"));
        foreach (var name in new[] { "payslip", "payslip:note", "tray:note", @"tray\letter" }) scanner.WriteAll(name, "secret"u8);
    }

    [Test]
    public void A_scanner_reopens_renames_and_removes_its_own_files_and_users_fetch_them()
    {
        using var scanner = Open("guest", "Scans");
        scanner.CloseFile(scanner.CreateDirectory("lock"));
        foreach (var name in new[] { "part", "part", @"tray\page" }) scanner.WriteAll(name, "page"u8);
        Assert.That(scanner.ReadAll("part", 9), Is.EqualTo("page"u8.ToArray()));

        Assert.That(Set(scanner, "part", Delete, Rename, Bodies.RenameContent(@"tray\page", replace: true)), Is.EqualTo(NtStatus.Success));
        Assert.That(Set(scanner, "lock", Delete, Disposition, [1]), Is.EqualTo(NtStatus.Success));
        Assert.That(Try("Scans", @"tray\page", "ann", "dora", "guest"), Is.EqualTo("ann write, dora none, guest none"));
    }

    [Test]
    public void Another_guest_gets_no_right_to_content([Values("payslip", "payslip:note", "tray:note", @"tray\letter")] string name)
    {
        using var guest = Open("guest", "Scans");
        foreach (var right in new uint[] { 1, 2, 4, 8, 0x10, 0x20, 0x100, Delete, 0x40000, 0x80000 })
            Assert.That(StatusOf(guest, name, right, Existing), Is.EqualTo(NtStatus.AccessDenied), $"right {right:x}");
        foreach (var overwrite in new uint[] { 0, 4, 5 }) Assert.That(StatusOf(guest, name, ReadAttributes, overwrite), Is.EqualTo(NtStatus.AccessDenied));

        var most = guest.CreateFile(name, MaximumAllowed, Existing);
        Assert.That(guest.Ask(Smb2Command.Read, Bodies.Read(most, 0, 9)).Status, Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public void Another_guest_changes_no_names()
    {
        using var guest = Open("guest", "Scans");
        guest.WriteAll("forged", "x"u8);
        NtStatus[] found =
        [
            Set(guest, "forged", Delete, Rename, Bodies.RenameContent("payslip", replace: true)),
            Set(guest, "payslip", MaximumAllowed, Rename, Bodies.RenameContent("taken", replace: false)),
            Set(guest, "payslip", MaximumAllowed, Link, Bodies.RenameContent("taken", replace: false)),
            Set(guest, "payslip", MaximumAllowed, Disposition, [1]),
            Set(guest, "tray", MaximumAllowed, Rename, Bodies.RenameContent("taken", replace: false)),
            StatusOf(guest, "payslip:new", MaximumAllowed, disposition: 2),
            guest.Ask(Smb2Command.Create, Bodies.Create("payslip", Delete, Existing, options: 0x1000)).Status,
        ];
        Assert.That(found, Is.All.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public void A_listing_has_folders_and_own_files_and_changes_are_not_reported()
    {
        using var guest = Open("guest", "Scans");
        guest.WriteAll("mine", "x"u8);
        var root = guest.CreateDirectory("");
        var listing = Encoding.Unicode.GetString(guest.Ask(Smb2Command.QueryDirectory, Bodies.QueryDirectory(root, "*")).Message);

        Assert.That(listing, Does.Contain("mine").And.Contain("tray").And.Not.Contain("payslip"));
        Assert.That(guest.Exists("payslip"), "A scanner can look for a free name.");
        Assert.That(guest.Ask(Smb2Command.ChangeNotify, Bodies.ChangeNotify(root, 1)).Status, Is.EqualTo(NtStatus.AccessDenied));
    }

    [Test]
    public void No_open_outlasts_its_connection_for_another_guest_to_take()
    {
        foreach (var user in new[] { "guest", "ann" })
        {
            using var session = Open(user, "Scans");
            var reply = session.Ask(Smb2Command.Create, Bodies.Create($"of-{user}", oplock: 9, contexts: Bodies.DurableContext(new Guid(user.Length, 0, 0, new byte[8]))));
            Assert.That(reply.Require(NtStatus.Success).CreateContext("DH2Q") is null, Is.EqualTo(user == "guest"));
            session.CloseFile(reply.FileId);
        }
    }

    [Test]
    public async Task Only_a_change_of_the_guests_ends_the_limit()
    {
        await RunAsync("share add Inbox --write sales --guests write");
        using (var scanner = Open("guest", "Inbox")) scanner.WriteAll("f", "x"u8);
        await RunAsync("share set Inbox --guests read");
        await RunAsync("export set /inbox --directory Inbox --client 10.0.0.9");
        Assert.That(await RunAsync("share set Inbox --guests write-only"), Does.Contain("share set Inbox --guests read"));
        Assert.That(Errors, Does.Contain("the NFS clients of the export /inbox can read").And.Not.Contain("will be able to read"));
        await RunAsync("share set Inbox --options accessbased --read auditors");
        await RunAsync("share set Inbox --options guest:guestwriteonly", code: null);
        Assert.That(Errors, Does.Contain("cannot both"));
        Assert.That(await RunAsync("permission explain /Inbox/f guests"), Does.Contain("guests may only add new files"));
        Assert.That(Try("Inbox", "f", "guest"), Is.EqualTo("guest none"));

        await RunAsync("share add Beside --directory Inbox --options guest");
        Assert.That(Errors, Does.Contain("guests can read files of the write-only share 'Inbox' through the share 'Beside'"));

        Assert.That(await RunAsync("share set Inbox --guests write"), Does.Contain("--guests write-only"));
        Assert.That(Try("Inbox", "f", "guest"), Is.EqualTo("guest write"));
    }

    [Test]
    public async Task The_released_request_that_locks_guests_out_still_does()
    {
        await RunAsync("share add Fax --write sales --guests write-only");
        var changed = await AskAsync("PATCH shares/Fax", new { guest = false, guestWrite = false });

        Assert.That(changed.ToJsonString(), Does.Not.Contain("guestWriteOnly"), "Earlier versions refuse unknown fields.");
        Assert.That(() => Open("guest", "Fax"), Throws.TypeOf<SmbStatusException>());
    }

    private static NtStatus StatusOf(SmbSession session, string name, uint access, uint disposition) =>
        session.Ask(Smb2Command.Create, Bodies.Create(name, access, disposition)).Status;

    private static NtStatus Set(SmbSession session, string name, uint access, byte information, byte[] value)
    {
        var file = session.CreateFile(name, access, Existing);
        var status = session.Ask(Smb2Command.SetInfo, Bodies.SetInfo(file, 1, information, value)).Status;
        session.CloseFile(file);
        return status;
    }
}
