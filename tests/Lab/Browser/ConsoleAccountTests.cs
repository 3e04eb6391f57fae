using Gateway.SmbClient;
using Microsoft.Playwright;
using OtpNet;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>The console of a user without a role, and the second factor.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleAccountTests : ConsoleFixture
{
    [Test]
    public async Task A_user_without_a_role_brings_back_a_file_and_changes_the_password()
    {
        var ann = new SmbTarget(Network, await Nasgate.AddUserAsync("ann"));
        using (var smb = ann.Open())
        {
            foreach (var folder in new[] { "projects", "archive", "unshared" }) smb.CloseFile(smb.CreateDirectory(folder));
            foreach (var file in new[] { @"projects\plan.txt", @"projects\notes.txt", @"archive\2025.txt" }) smb.WriteAll(file, "first"u8);
            await Nasgate.RequireAsync("snapshot", "add", "monday");
            smb.WriteAll(@"projects\notes.txt", "second"u8);
        }

        await Nasgate.ShellAsync(
            """
            nasgate share add Projects --directory projects
            nasgate share add Archive --directory archive --options ro
            nasgate share remove files
            nasgate file remove /projects/plan.txt
            """);
        await using var page = await Browser.OpenAsync(Address);
        await LogInAsync(page, ann.User);
        await Expect(page.Row("Your shared folders", "")).ToHaveTextAsync(["Archiveread-onlyEarlier versions", "ProjectsEarlier versions"]);
        await Expect(page.Page.GetByLabel("Pages").GetByRole(AriaRole.Link)).ToHaveTextAsync(["Files", "Account"]);
        await page.InspectAsync("own-folders");

        await page.FollowAsync("Projects");
        await Expect(page.Main).ToContainTextAsync("notes.txt");
        await page.InspectAsync("own-files");
        await page.FollowAsync("Earlier versions");
        await Expect(page.Row("Deleted from this folder", "plan.txt")).ToBeVisibleAsync();
        await page.Page.GotoAsync($"{Address}/#/snapshots?volume=files&path=/projects&at=monday");
        await Expect(page.Row("Files in snapshot", "notes.txt")).ToContainTextAsync("changed");
        await page.InspectAsync("own-versions");
        Assert.That(await page.TryAsync(page.Row("Files in snapshot", "plan.txt"), "Restore"), Does.Contain("Restored 1 file"));
        using (var smb = ann.Open(share: "Projects")) Assert.That(smb.ReadAll("plan.txt", 100), Is.EqualTo("first"u8.ToArray()));

        await page.Page.GotoAsync($"{Address}/#/snapshots?volume=files&path=/archive&at=monday");
        await Expect(page.Row("Files in snapshot", "2025.txt").GetByRole(AriaRole.Button)).ToHaveTextAsync(["Download"]);
        foreach (var route in new[] { "status", "verify", "heal", "users", "nodes", "volumes" })
            Assert.That(await page.Page.EvaluateAsync<int>($"fetch('/api/{route}').then((answer) => answer.status)"), Is.EqualTo(404), route);

        await page.GoAsync("Account");
        await page.InspectAsync("account");
        string[] next = ["New password=a new secret", "Repeat new password=a new secret"];
        Assert.That(await page.TryAsync(page.Main, "Change password", ["Current password=wrong", .. next]), Does.Contain("the password is wrong"));
        await page.DoAsync(page.Main, "Change password", [$"Current password={ann.User.Password}", .. next]);
        await page.GoAsync("Files");
        await Expect(page.Main.GetByRole(AriaRole.Alert)).ToHaveCountAsync(0);
        new SmbTarget(Network, ann.User with { Password = "a new secret" }).Open(share: "Projects").Dispose();
    }

    [Test]
    public async Task A_required_second_factor_is_set_up_asked_for_and_reset()
    {
        var bob = await Nasgate.AddUserAsync("bob", "--role", "operator");
        await using var page = await OpenAsync(bob);
        await Console.GoAsync("Settings");
        await ConsolePage.PressAsync(Console.Row("Cluster settings", "Second factor"), "Edit");
        await ConsolePage.SubmitAsync(Console.Dialog, "Required for=everybody");
        try
        {
            await EnrolAsync(Console, Admin.User);
            var app = await EnrolAsync(page, bob);
            await ConsolePage.PressAsync(page.Page.GetByLabel("Pages"), "Log out");
            await LogInAsync(page, bob);
            await Expect(page.Main.GetByLabel("Code")).ToBeFocusedAsync();
            await ConsolePage.SubmitAsync(page.Main, $"Code={CodeOf(app, -5)}");
            await Expect(page.Main.GetByRole(AriaRole.Alert)).ToContainTextAsync("the code is wrong");
            await page.InspectAsync("login-code");
            await ConsolePage.SubmitAsync(page.Main, $"Code={CodeOf(app, 1)}");
            await Expect(page.Card("Connected clients")).ToBeVisibleAsync();

            await Console.GoAsync("Users");
            await Console.InspectAsync("users-factor");
            await DoInRowAsync("Local users", "bob", "Reset second factor");
            await Expect(page.Main.GetByLabel("Username")).ToBeVisibleAsync();
        }
        finally
        {
            await Nasgate.ShellAsync("nasgate setting set second-factor off; nasgate user unenrol admin");
        }
    }

    [Test]
    public async Task Open_pages_stop_asking_for_a_second_factor_that_is_optional_again()
    {
        await Nasgate.ShellAsync("nasgate setting set second-factor everybody");
        await using var later = await Browser.OpenAsync(Address);
        try
        {
            await LogInAsync(later, Admin.User);
            foreach (var page in new[] { Console, later }) await Expect(page.Main).ToContainTextAsync("Your administrator requires it");
        }
        finally
        {
            await Nasgate.ShellAsync("nasgate setting set second-factor off");
        }

        await later.Page.ReloadAsync();
        foreach (var page in new[] { Console, later }) await Expect(page.Page.GetByLabel("Pages")).ToContainTextAsync("administrator");
    }

    private static Task LogInAsync(ConsolePage page, SmbUser user) => ConsolePage.SubmitAsync(page.Main, $"Username={user.Name}", $"Password={user.Password}");

    private static string CodeOf(Totp app, int steps) => app.ComputeTotp(TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(30 * steps));

    private static async Task<Totp> EnrolAsync(ConsolePage page, SmbUser user)
    {
        await Expect(page.Main.GetByRole(AriaRole.Img, new() { Name = "QR code" })).ToBeVisibleAsync();
        await page.InspectAsync("enrolment");
        var app = new Totp(Base32Encoding.ToBytes((await page.Main.Locator("code").First.InnerTextAsync()).Replace(" ", "")));
        await ConsolePage.SubmitAsync(page.Main, "Current password=wrong", $"Code={CodeOf(app, 0)}");
        await Expect(page.Main.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
        await ConsolePage.SubmitAsync(page.Main, $"Current password={user.Password}", $"Code={CodeOf(app, 0)}");
        await Expect(page.Page.GetByLabel("Pages")).ToBeVisibleAsync();
        return app;
    }
}
