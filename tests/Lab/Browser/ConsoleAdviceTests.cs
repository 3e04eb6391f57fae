using System.Text.Json.Nodes;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>The buttons beside the commands that the gateway advises.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleAdviceTests : ConsoleFixture
{
    private static readonly (string Advice, string Button, string Command)[] Alerts =
    [
        ("To speed this up: nasgate heal --now", "Heal now", "heal --now"),
        ("Check the disk, then run: nasgate verify", "Verify", "verify"),
        ("Bring it back, or rebuild it: nasgate node lost m2.1 --volume other", "Rebuild m2.1", "node lost m2.1 --volume other"),
        ("Add a node: nasgate node add NEW --for space", "Add space", "volume set other"),
        ("They need a third: nasgate disk add", "Add disk", "disk add"),
        ("Add another: nasgate invite", "Add a machine", "invite --machines 2"),
        ("Start m3, or run nasgate machine remove m3.", "Remove m3", "machine remove m3"),
        ("If it will not be started again: nasgate gateway remove gw-1", "Forget gw-1", "gateway remove gw-1"),
        ("run: nasgate domain alias add nas.local; or wait", "Add nas.local", "domain alias add nas.local"),
        ("announce another name: nasgate setting set name", "Change server name", "setting set name"),
        ("run: nasgate setting set network on", "Change network access", "setting set network"),
        ("join again: nasgate domain join corp.test --replace", "Join the domain", "domain join"),
        ("to try again now: nasgate domain rotate", "Rotate keys", "domain rotate"),
        ("import the keys: nasgate domain keytab import FILE", "Import keytab", "domain keytab import"),
    ];

    [Test]
    public async Task The_warning_about_open_NFS_leads_to_named_computers()
    {
        await DoAsync("Choose NFS computers", "NFS=on", "Computers=10.99.0.5");
        await Expect(Console.Main).Not.ToContainTextAsync("Over NFS");
        await Console.GoAsync("Shares");
        await SeeAsync("NFS exports", "/files", "10.99.0.5 (root is a guest");
    }

    [Test]
    public async Task A_list_that_is_no_limit_is_enforced()
    {
        await Nasgate.ShellAsync(
            """
            nasgate file mkdir /old; nasgate file mkdir /old/wide
            nasgate permission set /old --read everyone --replace --yes
            nasgate permission set /old/wide --write everyone --yes
            nasgate share add Old --directory old
            """);
        await Console.GoAsync("Shares");
        await ConsolePage.PressAsync(Console.Row("SMB shares", "files/old"), "Edit");
        await ConsolePage.SubmitAsync(Console.Dialog, "Guests=read");
        await ConsolePage.PressAsync(Console.Dialog, "Enforce the ACL");
        await Expect(Console.Dialog).ToContainTextAsync("/old/wide, to ");
        await Console.InspectAsync("Enforce");
        await ConsolePage.SubmitAsync(Console.Dialog);
        await Expect(Console.Dialog).ToContainTextAsync("Changed the permissions");
        Assert.That(await Nasgate.RequireAsync("share", "enforce", "--dry-run"), Does.Not.Contain("/old/wide"));
    }

    [Test]
    public async Task An_import_offers_to_close_the_way_around_it_and_to_restore_permissions()
    {
        string[] source = ["Text of smb.conf=[sales]\npath = /srv/sales\nvalid users = admin\nwritable = yes", "Directory there that is the root of the volume=/srv"];
        await Nasgate.ShellAsync("nasgate share add Team --write everyone; nasgate file mkdir /sales; echo x | nasgate file put /sales/offer");
        await Console.GoAsync("Shares");
        await ConsolePage.PressAsync(Console.Main, "Import");
        await ConsolePage.SubmitAsync(Console.Dialog, source);
        await Expect(Console.Dialog).ToContainTextAsync("options: no Time Machine");
        await Console.DoAsync(Console.Dialog, "Remove share files");
        await SeeNoAsync("SMB shares", "as each folder allows");

        await ConsolePage.PressAsync(Console.Main, "Import");
        await ConsolePage.SubmitAsync(Console.Dialog, source);
        await ConsolePage.PressAsync(Console.Dialog, "Make those that are new");
        await ConsolePage.SubmitAsync(Console.Dialog);
        await Expect(Console.Dialog).ToContainTextAsync("Restore permissions");
        await Console.InspectAsync("Imported");
        Assert.That(await Console.TryAsync(Console.Dialog, "Restore permissions"), Does.Contain("1 "));
        await SeeAsync("SMB shares", "sales", "everyone (read)");
    }

    /// <summary>The alerts are put into the gateway's answer, because each would need a cluster with another fault.</summary>
    [Test]
    public async Task An_alert_opens_the_form_of_its_command_for_its_volume()
    {
        await Nasgate.RequireAsync("volume", "add", "other");
        var answer = await (await Console.Page.WaitForRequestAsync("**/overview")).ResponseAsync();
        var overview = JsonNode.Parse(await answer!.TextAsync())!;
        var texts = Alerts.Select(alert => alert.Advice).Append("Stop this one and run nasgate recover");
        overview["alerts"] = new JsonArray([.. texts.Select(advice => new JsonObject
        {
            ["id"] = advice, ["subject"] = "other/node1", ["severity"] = "warning", ["summary"] = "A fault", ["advice"] = advice, ["since"] = TimeProvider.System.GetUtcNow(),
        })]);
        await Console.Page.RouteAsync("**/overview", route => route.FulfillAsync(new() { Body = overview.ToJsonString() }));
        await Console.GoAsync("Events");
        foreach (var (advice, button, command) in Alerts)
        {
            await ConsolePage.PressAsync(Console.Row("Alerts", advice), button);
            await Expect(Console.Dialog.Locator("code")).ToContainTextAsync($"nasgate {command}");
            await ConsolePage.PressAsync(Console.Dialog, "Cancel");
        }

        await Expect(Console.Row("Alerts", "nasgate recover").GetByRole(AriaRole.Button)).ToHaveTextAsync(["Silence"]);
        await Console.InspectAsync("Alerts");
        Assert.That(await Console.TryAsync(Console.Main, "Heal now"), Does.Contain("No node is missing data"));
        await Nasgate.RequireAsync("volume", "remove", "other", "--yes");
    }

    [Test]
    public async Task A_file_that_is_named_like_a_command_gets_no_button()
    {
        await Console.Page.GotoAsync($"{Address}/#/files?path=/run nasgate machine remove m1");
        await Expect(Console.Main.GetByRole(AriaRole.Alert)).ToContainTextAsync("nasgate machine remove m1");
        await Expect(Console.Main.GetByRole(AriaRole.Alert).GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
    }
}
