using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>From the join of Samba's Active Directory to leaving it, in the console alone.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleDomainTests
{
    private const string Address = $"https://{LabNetwork.HostAddress}:8443";
    private const string Password = $"Password={LabDomain.Password}";

    [Test]
    public async Task A_group_of_the_domain_gets_a_share_and_a_role()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var domain = await LabDomain.CreateAsync(network);
        var nasgate = new Nasgate(network, directory);
        using var gateway = await nasgate.UpAsync(directory["data"]);
        await using var browser = await LabBrowser.StartAsync(network, directory);
        await using var page = await browser.OpenAsync(Address);
        await page.LogInAsync(await nasgate.AddUserAsync("admin", "--role", "administrator"));
        await JoinAsync(page);
        await ShareAsync(page);

        await using var ann = await browser.OpenAsync(Address);
        await ConsolePage.SubmitAsync(ann.Main, "Username=ann@corp.test", Password);
        await Expect(ann.Row("Your shared folders", "Salaries")).ToBeVisibleAsync();

        await page.GoAsync("Domain");
        await ConsolePage.PressAsync(page.Main, "Add role");
        await page.Dialog.GetByLabel("User or group").FillAsync("pay");
        await ConsolePage.PressAsync(page.Dialog, @"CORP\payroll group");
        await ConsolePage.SubmitAsync(page.Dialog, "Role=operator");
        await Expect(page.Row("Console roles", "payroll")).ToContainTextAsync("operator");
        await ConsolePage.PressAsync(ann.Page.GetByLabel("Pages"), "Log out");
        await ConsolePage.SubmitAsync(ann.Main, @"Username=CORP\ann", Password);
        await Expect(ann.Page.GetByLabel("Pages")).ToContainTextAsync("operator");
        await ann.GoAsync("Overview");
        await Expect(ann.Card("Connect a client")).ToContainTextAsync("sec=krb5,cruid=$UID //files.corp.test/");

        await page.DoAsync(page.Main, "Add name", "Host name=nas.corp.test", Password);
        await page.DoAsync(page.Main, "Rotate keys");
        await Expect(page.Main).ToContainTextAsync("must be named");
        await ConsolePage.PressAsync(page.Main, "Computers");
        await page.InspectAsync("domain-computers");
        await page.Page.Keyboard.PressAsync("Escape");
        await page.DoAsync(page.Main, "Computers", "Computers get=everyone");
        await Expect(page.Main).ToContainTextAsync("count as everyone");
        await page.DoAsync(page.Main, "Block", "User or group=ann@corp.test");
        await Expect(ann.Page.GetByLabel("Username")).ToBeVisibleAsync();
        await page.InspectAsync("domain-joined");
        await page.DoAsync(page.Row("Blocked accounts", "ann"), "Unblock");
        await page.DoAsync(page.Main, "Leave");
        await Expect(page.Card("Membership")).ToContainTextAsync("has left CORP.TEST");

        await ConsolePage.PressAsync(page.Main, "Import keytab");
        await page.Dialog.GetByLabel("Keytab", new() { Exact = true }).SetInputFilesAsync(domain.ExportKeytab());
        await page.InspectAsync("domain-keytab");
        await ConsolePage.SubmitAsync(page.Dialog);
        await Expect(page.Dialog).ToContainTextAsync("Joined CORP.TEST");
    }

    private static async Task JoinAsync(ConsolePage page)
    {
        await page.GoAsync("Domain");
        await ConsolePage.PressAsync(page.Main, "Join a domain");
        await ConsolePage.SubmitAsync(page.Dialog, "Domain=none.corp.test", "Name of this server=files");
        await Expect(page.Dialog.GetByRole(AriaRole.Alert)).ToBeVisibleAsync();
        await Expect(page.Dialog.GetByLabel("Password")).ToHaveCountAsync(0);
        await ConsolePage.SubmitAsync(page.Dialog, "Domain=corp.test");
        await Expect(page.Dialog.GetByLabel("Password")).ToBeVisibleAsync();
        await page.InspectAsync("domain-join");
        await ConsolePage.SubmitAsync(page.Dialog, Password);
        await Expect(page.Dialog).ToContainTextAsync("Joined CORP.TEST");
        await page.InspectAsync("domain-advice");
        await ConsolePage.PressAsync(page.Dialog, "Let them write there");
        await Expect(page.Dialog).ToContainTextAsync(@"nasgate permission set / --write 'CORP\Domain Users' --recursive");
        await ConsolePage.SubmitAsync(page.Dialog);
        await Expect(page.Dialog).ToContainTextAsync("Changed the permissions of 1 item");
        await ConsolePage.PressAsync(page.Dialog, "Close");
    }

    private static async Task ShareAsync(ConsolePage page)
    {
        await page.GoAsync("Shares");
        await ConsolePage.PressAsync(page.Main, "Add share");
        await page.Dialog.GetByLabel("Find a user or group").FillAsync("pay");
        await page.Dialog.GetByLabel(@"CORP\payroll").SelectOptionAsync("write");
        await page.Dialog.GetByLabel("Find a user or group").FillAsync("bob@corp.test");
        await page.Dialog.GetByLabel(@"CORP\bob").SelectOptionAsync("read");
        await page.InspectAsync("domain-share");
        await ConsolePage.SubmitAsync(page.Dialog, "Name=Salaries");
        await Expect(page.Page.Locator("dialog:not([open]), dialog .result")).ToBeAttachedAsync();
        await page.Page.Keyboard.PressAsync("Escape");

        await page.TryAsync(page.Row("NFS exports", "/files"), "Edit", "Kerberos, signed (krb5i)=on", "Trust the user ids that clients send (sys)=off", "TLS=required");
        await Expect(page.Row("NFS exports", "/files")).ToContainTextAsync("krb5i · TLS required");
        await ConsolePage.PressAsync(page.Row("NFS exports", "/files"), "Edit");
        await page.InspectAsync("domain-export");
        await page.Page.Keyboard.PressAsync("Escape");
    }
}
