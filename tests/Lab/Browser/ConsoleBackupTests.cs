using System.Text.Json.Nodes;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>A backup from its form to the day after the fire, which follows the printed sheet.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleBackupTests : ConsoleFixture
{
    private const string Usb = "Backup usb";

    private ILocator Sheet => Console.Card("Recovery sheet");

    [Test]
    public async Task A_backup_is_added_changed_checked_and_removed()
    {
        var location = Path.Combine(System.IO.Directory.CreateDirectory(Directory["<b>it's"]).FullName, "usb");
        await Expect(Console.Main).ToContainTextAsync("There is no backup.");
        await Console.InspectAsync("Backup-none");
        await Console.FollowAsync("Add a backup");
        await ConsolePage.SubmitAsync(Console.Dialog, "Directory=/no/such/<i>disk</i>");
        await Expect(Console.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("/no/such/<i>disk</i> does not exist");
        await ConsolePage.SubmitAsync(Console.Dialog, "Directory=usb/backup");
        await Expect(Console.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("absolute path of a directory");
        await Expect(Console.Dialog.GetByLabel("Name")).ToBeVisibleAsync();
        await Console.InspectAsync("Backup-refused");
        await ConsolePage.SubmitAsync(Console.Dialog, $"Directory={location} ", "Months to keep=12", "Rate in MiB/s=2.5");
        await Expect(Sheet).ToContainTextAsync(location);
        var key = await Nasgate.RequireAsync("backup", "key");
        await Expect(Sheet).ToContainTextAsync(key);
        await ConsolePage.PressAsync(Console.Dialog, "Close");

        Assert.That(await Console.TryAsync(Console.Card(Usb), "Sync"), Does.Contain("Volume files is backed up as of"));
        Assert.That(await Console.TryAsync(Console.Card(Usb), "Verify", "Read all of the present state=on"), Does.Contain("no damage found"));
        Assert.That(await Console.TryAsync(Console.Card(Usb), "Recovery sheet"), Does.Contain(key));
        await Console.DoAsync(Console.Card(Usb), "Change", "Days to keep=6w");
        await Expect(Console.Card(Usb)).ToContainTextAsync("42 days, and the first state of 12 months");
        await Expect(Console.Card(Usb)).ToContainTextAsync("at most 2.5 MiB/s");
        await ReplayAsync();
        await Console.InspectAsync("Backups");

        await ShrinkAsync("Days to keep=12h", "12 h, and");
        await ShrinkAsync("Months to keep=1", "of 1 month");
        await Console.GoAsync("Overview");
        await Expect(Console.Main).ToContainTextAsync("Backed up as of");
        await Console.InspectAsync("Backup-overview");
        await SeeButtonsAsync("viewer");
        await SeeButtonsAsync("operator", "Sync", "Verify");
        await Console.FollowAsync("See backups");
        await Console.DoAsync(Console.Card(Usb), "Remove");
        await Expect(Console.Main).ToContainTextAsync("There is no backup.");
    }

    [Test]
    public async Task The_sheet_of_a_bucket_is_printed_alone_and_without_the_access_key()
    {
        JsonNode? request = null;
        var backup = new { name = "office", location = "s3://bucket/office", endpoint = "http://127.0.0.1:9000", region = "home" };
        var added = new { backup, recoveryKey = string.Join('-', Enumerable.Repeat("0A1B2C", 12)) };
        await Console.Page.RouteAsync("**/api/v1/backups", route =>
        {
            request = JsonNode.Parse(route.Request.PostData!);
            return route.FulfillAsync(new() { Json = added });
        });
        await Console.GoAsync("Backups");
        await ConsolePage.PressAsync(Console.Main, "Add backup");
        await ConsolePage.FillAsync(
            Console.Dialog,
            ["Place=bucket", "Bucket=s3://bucket/office", "Endpoint=http://127.0.0.1:9000", "Region=home", "Access key ID=an-id", "Secret access key=hunter2", "Days to lock=14"]);
        await Expect(Console.Dialog.Locator("code")).ToHaveTextAsync(
            "nasgate backup add s3://bucket/office --endpoint http://127.0.0.1:9000 --region home --credentials /etc/nasgate/s3 --lock 14d");
        await Console.InspectAsync("Backup-form");
        await ConsolePage.SubmitAsync(Console.Dialog);

        await Expect(Sheet).ToContainTextAsync("backup restore s3://bucket/office --endpoint http://127.0.0.1:9000 --region home --credentials /etc/nasgate/s3");
        Assert.That(
            request!.ToJsonString(),
            Is.EqualTo("""{"location":"s3://bucket/office","endpoint":"http://127.0.0.1:9000","region":"home","credentials":"an-id:hunter2","lockSeconds":1209600}"""));
        await Console.InspectAsync("Backup-sheet");
        await Console.Page.EmulateMediaAsync(new() { Media = Media.Print, ColorScheme = ColorScheme.Dark });
        var printed = await Console.Page.Locator("body").InnerTextAsync();
        Assert.That(printed.Trim(), Is.EqualTo((await Sheet.InnerTextAsync()).Trim()).And.Not.Contain("hunter2").And.Not.Contain("an-id"));
        await Console.Page.PdfAsync(new() { Path = Path.Combine(LabRun.Repository, "artifacts", "screens", "Backup-sheet.pdf"), Format = "A4" });
    }

    [Test]
    public async Task A_late_backup_is_named_with_its_problem()
    {
        var volumes = """
            [{"volume": "files", "completeAt": "2026-12-18T14:05:00Z", "unsentBytes": 2254857830, "isLate": true, "problem": "<b>the disk</b> is away"},
             {"volume": "media", "completeAt": "2026-12-19T09:00:00Z", "unsentBytes": 0, "checkedAt": "2026-12-18T03:00:00Z"}]
            """;
        var answer = await (await Console.Page.WaitForRequestAsync("**/overview")).ResponseAsync();
        var overview = JsonNode.Parse(await answer!.TextAsync())!;
        overview["backups"] = JsonNode.Parse($$"""
            [{"name": "usb", "location": "/mnt/usb", "keepSeconds": 2592000, "warnAfterSeconds": 691200, "completeAt": "2026-12-18T14:05:00Z", "unknownVolumes": [], "volumes": {{volumes}}}]
            """);
        await Console.Page.RouteAsync("**/overview", route => route.FulfillAsync(new() { Body = overview.ToJsonString() }));
        await Expect(Console.Main).ToContainTextAsync("Backed up as of 2026-12-18 14:05. Backup usb is late.");
        await Console.FollowAsync("See backups");
        await Expect(Console.Card(Usb)).ToContainTextAsync("late Complete as of 2026-12-18 14:05, 2.1 GiB to send");
        await SeeAsync(Usb, "files", "Nothing is sent: <b>the disk</b> is away");
        await Console.InspectAsync("Backup-late");
    }

    /// <summary>The restored gateway takes the place of the first for the tests that follow.</summary>
    [Test]
    public async Task The_sheet_leads_to_a_rehearsal_which_is_resumed()
    {
        await Nasgate.ShellAsync("nasgate backup add \"it's safe\" --name safe; nasgate backup sync safe");
        await Console.GoAsync("Backups");
        await ConsolePage.PressAsync(Console.Card("Backup safe"), "Recovery sheet");
        await ConsolePage.SubmitAsync(Console.Dialog);
        var (key, restore) = (await Sheet.Locator(".key code").InnerTextAsync(), await Sheet.Locator("pre", new() { HasText = "backup restore" }).InnerTextAsync());
        await Gateway.KillAsync();
        await Nasgate.ShellAsync($"echo {key} | {restore.Replace("sudo -u nasgate ", "")} --data {Directory["restored"]}");

        Gateway.Dispose();
        Gateway = await Nasgate.UpAsync(Directory["restored"], "--memory", "600M");
        await Gateway.LineAsync("This site is a rehearsal", Soon);
        await using var page = await OpenAsync(Admin.User);
        await Expect(page.Main).ToContainTextAsync("This site is a rehearsal of a restore, and is not backed up.");
        await Expect(page.Main.GetByRole(AriaRole.Button, new() { Name = "Resume" })).ToBeVisibleAsync();
        await page.InspectAsync("Backup-rehearsal-overview");
        await page.GoAsync("Backups");
        await page.InspectAsync("Backup-rehearsal");
        await page.DoAsync(page.Card("Restored site"), "Resume");
        await Expect(page.Card("Backup safe")).ToContainTextAsync("Complete as of");
        await Expect(page.Card("Restored site")).ToHaveCountAsync(0);
        await Nasgate.RequireAsync("backup", "remove", "safe");
    }

    private async Task ShrinkAsync(string value, string result)
    {
        await ConsolePage.PressAsync(Console.Card(Usb), "Change");
        await ConsolePage.SubmitAsync(Console.Dialog, value);
        await Expect(Console.Dialog).ToContainTextAsync("Older states will be deleted");
        await Expect(Console.Card(Usb)).Not.ToContainTextAsync(result);
        await ConsolePage.PressAsync(Console.Dialog, "Save anyway");
        await Expect(Console.Card(Usb)).ToContainTextAsync(result);
    }

    private async Task SeeButtonsAsync(string role, params string[] buttons)
    {
        await using var page = await OpenAsync(await Nasgate.AddUserAsync($"a-{role}", "--role", role));
        await page.FollowAsync("See backups");
        await Expect(page.Card(Usb)).ToContainTextAsync("Complete as of");
        Assert.That(await page.Main.GetByRole(AriaRole.Button).AllInnerTextsAsync(), Is.EqualTo(buttons), role);
    }
}
