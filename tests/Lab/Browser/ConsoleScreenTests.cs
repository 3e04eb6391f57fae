using Gateway.Protocol.Smb2;
using Gateway.SmbClient;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>Every screen, with content and while clients work.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleScreenTests : ConsoleFixture
{
    private static readonly string[] Screens =
        ["Audit", "Jobs", "Files", "Snapshots", "Backups", "Shares", "Users", "Domain", "Quotas", "Clients", "Machines", "Nodes", "Events", "Settings", "Overview"];

    private SmbTarget _viewer = null!;
    private SmbSession _session = null!;

    [OneTimeSetUp]
    public async Task Furnish()
    {
        _viewer = new SmbTarget(Network, await Nasgate.AddUserAsync("design", "--role", "viewer"));
        _session = _viewer.Open();
        foreach (var folder in new[] { "accounts", "photos", "projects" }) _session.CloseFile(_session.CreateDirectory(folder));
        foreach (var file in new[] { "budget.ods", "minutes.txt", "offer.pdf", @"photos\team.jpg" }) _session.WriteAll(file, new byte[4000 * file.Length]);
        await Nasgate.ShellAsync(
            """
            nasgate quota set directory /photos --hard 80K --soft 50K
            nasgate quota set user design --hard 50G --hard-files 100000
            nasgate share set accounts --directory accounts --options encrypt --comment 'Invoices and payroll'
            nasgate snapshot create year-end
            nasgate file remove /offer.pdf
            nasgate restore /photos --at year-end
            nasgate permission set /accounts --write design --recursive
            nasgate verify
            nasgate export set /files --client 10.77.0.1,no_root_squash
            nasgate backup add usb
            """);
        _session.WriteAll("minutes.txt", "changed"u8);
        _session.Ask(Smb2Command.Lock, Bodies.Lock(_session.CreateFile("budget.ods"), (0UL, 100UL, 0x12u))).Require(NtStatus.Success);
    }

    [OneTimeTearDown]
    public void EndSession() => _session.Dispose();

    [Test]
    public async Task Every_screen_fits_and_is_accessible()
    {
        using var nfs = Network.Mount(1);
        var file = nfs.Create(nfs.Lookup(nfs.Root, "projects").Handle, "render.mov").Handle!.Value;
        var looking = InspectAllAsync();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (var random = new Random(1); !looking.IsCompleted && await pace.WaitForNextTickAsync();)
        {
            nfs.Write(file, 0, new byte[random.Next(1 << 20)], Protocol.Nfs3.Nfs3Stability.FileSync);
            for (var reads = random.Next(4); reads > 0; reads--) nfs.Read(file, 0, 1 << 20);
        }

        await looking;
    }

    [Test]
    public async Task A_viewer_is_offered_no_change_but_to_restore_their_files()
    {
        await using var page = await OpenAsync(_viewer.User);
        string[] harmless = ["Download", "Download folder", "Copy", "Compare", "Restore", "Permissions", "People", "Minutes", "Day", "macOS", "Windows", "Linux", "system", "light", "dark"];
        foreach (var screen in Screens[2..])
        {
            await page.GoAsync(screen);
            Assert.That((await page.Main.GetByRole(AriaRole.Button).AllInnerTextsAsync()).Except(harmless), Is.Empty, screen);
            await Expect(page.Main.GetByRole(AriaRole.Alert)).ToHaveCountAsync(0);
        }
    }

    [Test]
    public async Task The_keyboard_and_a_phone_are_enough()
    {
        await Console.Page.SetViewportSizeAsync(390, 800);
        await ConsolePage.PressAsync(Console.Page.GetByLabel("Pages"), "Menu");
        await Console.GoAsync("Files");
        foreach (var key in new[] { "Tab", "Tab", "Enter" }) await Console.Page.Keyboard.PressAsync(key);
        await Expect(Console.Dialog.GetByLabel("Name")).ToBeFocusedAsync();
        await Console.Page.Keyboard.TypeAsync("typed\n");
        await SeeAsync("Current files", "typed");
        await Expect(Console.Main.GetByRole(AriaRole.Button, new() { Name = "New folder" })).ToBeFocusedAsync();
    }

    private async Task InspectAllAsync()
    {
        await Console.GoAsync("Shares");
        await ConsolePage.PressAsync(Console.Row("SMB shares", "accounts"), "Edit");
        await Console.InspectAsync("Form");
        await ConsolePage.PressAsync(Console.Dialog, "Cancel");
        foreach (var screen in Screens)
        {
            await Console.GoAsync(screen);
            if (screen == "Snapshots") await Console.FollowAsync("Browse");

            // The pictures go into the manual: with the menu at the top, and without a path of the lab.
            await Console.Page.EvaluateAsync("scrollTo(0, 0)");
            if (screen == "Nodes") await Console.Main.GetByText(Directory["data"]).EvaluateAsync("cell => cell.textContent = '/var/lib/nasgate'");
            await Console.InspectAsync(screen);
        }

        await Expect(Console.Main).ToContainTextAsync("Every file is on 3 nodes. Tolerates 1 failure");
        await SeeAsync("Connected clients", "NFS 3");
        await SeeAsync("Connected clients", "design", "SMB 3.1.1");
    }
}
