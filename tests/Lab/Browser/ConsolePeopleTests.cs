using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>The dialogs that choose people, with 500 users and 30 groups.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsolePeopleTests : ConsoleFixture
{
    // A command for each user would take minutes.
    private const string AddPeople = """
        async () => {
          const headers = { authorization: `Bearer ${JSON.parse(sessionStorage.session).token}`, "content-type": "application/json" };
          async function add(kind, body) {
            const answer = await fetch(`/api/v1/${kind}`, { method: "POST", headers, body: JSON.stringify(body) });
            if (!answer.ok) throw new Error(await answer.text());
          }
          await add("groups", { name: "staff", gid: 3000 });
          for (let at = 1; at < 30; at++) await add("groups", { name: `team${at}`, gid: 3000 + at });
          for (let at = 0; at < 500; at++) await add("users", { name: `clerk${at}`, password: crypto.randomUUID(), groups: [3000] });
        }
        """;

    private ILocator Names => Console.Dialog.Locator(".people label");

    [OneTimeSetUp]
    public async Task Furnish()
    {
        await using var page = await OpenAsync(Admin.User);
        await page.Page.EvaluateAsync(AddPeople);
    }

    [Test]
    public async Task A_share_lists_those_who_have_access_and_finds_the_others()
    {
        await Nasgate.AddUserAsync("erk");
        await Console.GoAsync("Shares");
        await ConsolePage.PressAsync(Console.Main, "Add share");
        await Expect(Console.Dialog).ToContainTextAsync("Nobody yet");
        await Expect(Names).ToHaveCountAsync(0);
        await ConsolePage.FillAsync(Console.Dialog, ["Name=Plans", "?clerk499=read", "?erk=write"]);
        await Console.Dialog.GetByLabel("Find a ").PressAsync("Enter");
        await Expect(Console.Dialog).ToContainTextAsync("493 more match");
        await SeeButtonsAsync("People-search");
        await ConsolePage.SubmitAsync(Console.Dialog);

        await ConsolePage.PressAsync(Console.Row("SMB shares", "Plans"), "People");
        await Expect(Names).ToHaveTextAsync(["clerk499", "erk"]);
        await ConsolePage.FillAsync(Console.Dialog, ["erk=Not listed"]);
        await Expect(Console.Dialog).ToContainTextAsync("--remove erk");
        await Expect(Names).ToHaveCountAsync(2);
    }

    [Test]
    public async Task The_buttons_and_the_warning_of_a_long_list_are_in_view()
    {
        await Nasgate.ShellAsync(
            """
            nasgate share add Crowd --write "$(seq -s , -f clerk%g 0 249)"
            nasgate file mkdir /Crowd/Private
            nasgate permission set /Crowd/Private --write clerk0 --replace --yes
            """);
        await Console.GoAsync("Shares");
        await SeeAsync("SMB shares", "Crowd", "and 240 more");
        await ConsolePage.PressAsync(Console.Row("SMB shares", "Crowd"), "People");
        await Expect(Names).ToHaveCountAsync(250);
        await SeeButtonsAsync("People-many");

        await ConsolePage.FillAsync(Console.Dialog, ["Give everything exactly this ACL, also what has its own=on", "?clerk7=read"]);
        await Console.Dialog.Locator("button[type=submit]").DispatchEventAsync("click");
        await Expect(Console.Dialog.GetByRole(AriaRole.Alert)).ToContainTextAsync("/Crowd/Private");
        await Expect(Console.Dialog.GetByRole(AriaRole.Alert)).ToBeInViewportAsync();
    }

    [Test]
    public async Task Members_come_and_go_and_concurrent_changes_are_kept()
    {
        await Nasgate.ShellAsync("for user in clerk1 clerk2; do nasgate group add-member team9 $user; done; nasgate user set clerk3 --gid 3009");
        await Console.GoAsync("Users");
        await ConsolePage.PressAsync(Console.Row("Groups", "team9"), "Members");
        await Expect(Names).ToHaveTextAsync(["clerk1", "clerk2", "clerk3"]);
        await Expect(Console.Dialog.GetByLabel("clerk3")).ToBeDisabledAsync();
        await ConsolePage.FillAsync(Console.Dialog, ["clerk1=off", "clerk2=off", "?clerk499=on"]);
        await Expect(Console.Dialog).ToContainTextAsync("nasgate group remove-member team9 clerk2 nasgate group add-member team9 clerk499");
        await SeeButtonsAsync("Members");
        await Nasgate.ShellAsync("nasgate group remove-member team9 clerk1; nasgate group add-member team9 clerk5");
        await ConsolePage.SubmitAsync(Console.Dialog);
        await Expect(Console.Row("Groups", "team9").Locator("[data-title=Members]")).ToHaveTextAsync("clerk3, clerk499, clerk5");

        await ConsolePage.PressAsync(Console.Row("Groups", "staff"), "Members");
        await Expect(Names).ToHaveCountAsync(500);
        await SeeButtonsAsync("Members-many");
    }

    [Test]
    public async Task A_user_and_a_group_are_found_among_many()
    {
        await Nasgate.RequireAsync("token", "add", "nightly", "--role", "viewer");
        await Console.GoAsync("Users");
        await SeeAsync("Tokens", "nightly", "on a gateway's machine");
        await Expect(Console.Row("Local users", "")).ToHaveCountAsync(20);
        await Console.InspectAsync("Users-many");
        await Console.Main.GetByLabel("Filter by name").FillAsync("clerk321");
        await ConsolePage.PressAsync(Console.Row("Local users", "clerk321"), "Edit");
        await Expect(Names).ToHaveTextAsync(["staff"]);
        await ConsolePage.FillAsync(Console.Dialog, ["?team2=on"]);
        await SeeButtonsAsync("User-groups");
        await ConsolePage.SubmitAsync(Console.Dialog);
        await SeeAsync("Local users", "clerk321", "staff, team2");

        await Console.Main.GetByLabel("Filter by name").FillAsync("clerk");
        await ConsolePage.PressAsync(Console.Main, "Show all 500");
        await Expect(Console.Row("Local users", "")).ToHaveCountAsync(500);
    }

    private async Task SeeButtonsAsync(string picture)
    {
        foreach (var (width, top) in new[] { (390, 100_000), (390, 0), (1280, 100_000), (1280, 0) })
        {
            await Console.Page.SetViewportSizeAsync(width, 800);
            await Console.Dialog.EvaluateAsync("(dialog, top) => dialog.scrollTo(0, top)", top);
            foreach (var name in new[] { "Cancel", "Save" })
                await Expect(Console.Dialog.GetByRole(AriaRole.Button, new() { Name = name })).ToBeInViewportAsync(new() { Ratio = 1 });
        }

        await Console.InspectAsync(picture);
    }
}
