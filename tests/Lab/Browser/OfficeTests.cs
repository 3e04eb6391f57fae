using System.Text.RegularExpressions;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>The first day of an office in the console. Then every client tries every person on every folder.</summary>
[TestFixture, Category("Browser")]
public sealed class OfficeTests
{
    private const string TryInConsole = """
        async ([name, password, folder]) => {
          const logon = await fetch("/api/v1/session", { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify({ name, password }) });
          const headers = { authorization: `Bearer ${(await logon.json()).token}` };
          const may = async (query, init) => (await fetch(`/api/v1/volumes/files/content?path=/${folder}/f${query}`, { headers, ...init })).ok;
          const now = (await may("&replace=true", { method: "PUT", body: "x" })) ? "write" : (await may("")) ? "read" : "none";
          return `${now} ${(await may("&at=day")) ? "read" : "none"}`;
        }
        """;

    private static readonly string[] Folders = ["Accounting", "Scans", "homes/ann"];

    /// <summary>For each folder. Bob is denied after the snapshot, which closes the past to him too.</summary>
    private static readonly (string Name, string Group, string[] Meant)[] People =
    [
        ("ann", "accounting", ["write", "write", "write"]), ("bob", "accounting", ["none", "write", "none"]),
        ("carl", "auditors", ["read", "none", "none"]), ("dora", "", ["none", "read", "none"]), ("o'neil&co", "", ["none", "none", "none"]),
    ];

    [Test]
    public async Task All_clients_agree_with_what_the_administrator_meant()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        var variables = new Dictionary<string, string> { ["LAB_FOLDERS"] = string.Join(',', Folders) };
        using var guest = await GuestKernel.BootAsync(network, directory, "office.sh", variables, memoryMebibytes: 256);
        var nasgate = new Nasgate(network, directory);
        using var gateway = nasgate.StartOnTerminal("up", "--data", directory["data"]);
        await using var browser = await LabBrowser.StartAsync(network, directory);
        await using var page = await browser.OpenAsync((await gateway.LineAsync("  http://", Nasgate.StartMax)).Trim());
        var users = People.Select((person, at) => SmbUser.New(directory, $"user{at}").WrittenAs(person.Name)).ToList();

        await WelcomeAsync(page, users);
        await ShareAsync(page);
        await nasgate.ShellAsync($"for folder in {string.Join(' ', Folders)}; do echo x | nasgate file put /$folder/f; done; nasgate snapshot add day");
        await DenyBobAsync(page);

        await File.WriteAllLinesAsync(Path.Combine(guest.Work, "people"), users.Select((user, at) => $"{user.Name} {2000 + at} {user.CredentialsFile}"));
        guest.Go("people");
        var client = new Smbclient(network, directory);
        List<string> seen = [.. users.SelectMany(user => Folders.Select(folder => $"smbclient {user.Name} {folder} {Try(client, user, folder)}"))];
        foreach (var (user, folder) in users.SelectMany(user => Folders.Select(folder => (user, folder))))
            seen.Add($"console {user.Name} {folder} {await page.Page.EvaluateAsync<string>(TryInConsole, new[] { user.Name, user.Password, folder })}");
        var report = await guest.ReportAsync(TimeSpan.FromMinutes(5));
        report.AssertPassed("people");
        seen.AddRange(await File.ReadAllLinesAsync(Path.Combine(guest.Work, "seen")));

        Assert.That(seen, Is.EquivalentTo(Meant()));
        report.AssertPassed("guests");
        Assert.That(Listed(client, "-A", users[0].CredentialsFile), Is.EquivalentTo(["files", "Accounting", "Scans", "Inbox", "Backups", "ann"]));
        Assert.That(Listed(client, "-A", users[3].CredentialsFile), Is.EquivalentTo(["files", "Scans", "dora"]));
        Assert.That(Listed(client, "-N"), Is.EquivalentTo(["Scans", "Inbox"]));
        Assert.That(client.Run($"//{LabNetwork.HostAddress}/Inbox", "-N", "-c", "put /etc/passwd next").Code, Is.Zero);
        Assert.That(client.Run($"//{LabNetwork.HostAddress}/Inbox", "-A", users[0].CredentialsFile, "-c", "get scan -").Output, Does.Contain("page\nmore"));
        Assert.That(client.Run($"//{LabNetwork.HostAddress}/Scans", "-U", "guest%any", "-c", "ls page").Code, Is.Zero);
        var size = Regex.Match(client.Do(users[0], "ls", "Backups").Output, @"(\d+) blocks of size (\d+)").Groups;
        Assert.That(long.Parse(size[1].Value) * long.Parse(size[2].Value), Is.EqualTo(1L << 30));
        Assert.That(await nasgate.RequireAsync("quota", "list"), Does.Match("/Backups/ann.*1.0 GiB").And.Match("/homes/dora.*20.0 MiB").And.Not.Contain("/Backups/dora"));
    }

    private static IEnumerable<string> Meant() =>
    [
        .. from client in (string[])["smbclient", "console", "nfs", "cifs"]
           from person in People
           from folder in Folders.Zip(person.Meant)
           select $"{client} {person.Name} {folder.First} {folder.Second} {(folder.Second == "none" ? "none" : "read")}",

        // Root is squashed to the guest.
        "nfs root Accounting none none", "nfs root Scans write read", "nfs root homes/ann none none",
    ];

    private static IEnumerable<string> Listed(Smbclient client, params string[] logon) =>
        client.Run(["-L", LabNetwork.HostAddress, "-g", .. logon]).Output.Split('\n').Where(line => line.StartsWith("Disk|")).Select(line => line.Split('|')[1]);

    private static string Try(Smbclient client, SmbUser user, string folder)
    {
        File.WriteAllText(client["own"], "x");
        var share = folder.Split('/')[^1];
        var now = May("put own f") ? "write" : May("get f") ? "read" : "none";
        return $"{now} {(May("get .snapshots/day/f earlier") ? "read" : "none")}";

        bool May(string command) => client.Do(user, command, share) is (0, var output) && !output.Contains("NT_STATUS");
    }

    private static async Task WelcomeAsync(ConsolePage page, List<SmbUser> users)
    {
        await ConsolePage.SubmitAsync(
            page.Main, $"Password for \"nas\"={users[0].Password}", "Allow access from=Local network", "NFS=on", $"Computers={LabNetwork.AddressOf(1)}");
        await page.FollowAsync("Open the console");
        await Expect(page.Card("Connected clients")).ToBeVisibleAsync();
        await Expect(page.Main).Not.ToContainTextAsync("Over NFS");
        await page.GoAsync("Users");
        foreach (var group in new[] { "accounting", "auditors" }) await page.DoAsync(page.Main, "Add group", $"Name={group}");
        foreach (var (at, user) in users.Index())
        {
            string[] groups = People[at].Group.Length == 0 ? [] : [$"Member of {People[at].Group}=on"];
            await page.DoAsync(page.Main, "Add user", [$"Username={user.Name}", $"Password={user.Password}", $"UID={2000 + at}", "Console role=operator", .. groups]);
        }
    }

    private static async Task ShareAsync(ConsolePage page)
    {
        await page.GoAsync("Shares");
        Assert.That(await page.TryAsync(page.Main, "Add share", "Name=Accounting"), Does.Contain("choose who may use the share"));
        await ConsolePage.PressAsync(page.Main, "Add share");
        await ConsolePage.FillAsync(page.Dialog, ["Name=Accounting", "?accounting=write", "Find a user or group=a"]);
        await Expect(page.Dialog).ToContainTextAsync("auditors");
        await page.InspectAsync("AddShare");
        await ConsolePage.PressAsync(page.Dialog, "Cancel");
        await page.DoAsync(page.Main, "Add share", "Name=Accounting", "?accounting=write", "?auditors=read");
        Assert.That(page.Commands[^1], Is.EqualTo("nasgate share add Accounting --write accounting --read auditors"));
        var warned = await page.TryAsync(page.Main, "Add share", "Name=Scans", "?accounting=write", "?dora=read", "Guests=write");
        Assert.That(warned, Does.Contain("--smb-signing enabled"));
        await page.TryAsync(page.Main, "Add share", "Name=Inbox", "?accounting=write", "Guests=write-only");
        await Expect(page.Row("SMB shares", "Inbox")).ToContainTextAsync("guests only add files");
        await page.DoAsync(
            page.Main, "Add share", "Name=Backups", "?ann=write", "Time Machine: give each person a private folder for backups=on", "Limit for each person=1G");
        await page.DoAsync(page.Card("Home folders"), "Turn on", "Limit for each person=20M");
        await Expect(page.Row("SMB shares", "Accounting").First).ToContainTextAsync("accounting, auditors (read)");
        await Expect(page.Card("Home folders")).ToContainTextAsync("20 MiB");
        await Expect(page.Row("SMB shares", "files/homes")).ToContainTextAsync("no Time Machine, a folder for each person, 20 MiB each");
        await Expect(page.Row("SMB shares", "Scans")).ToContainTextAsync("guests read and write");
        await page.InspectAsync("Office");
    }

    // The first attempt hits the wrong person, and is undone.
    private static async Task DenyBobAsync(ConsolePage page)
    {
        var row = page.Row("SMB shares", "files/Accounting");
        await ConsolePage.PressAsync(row, "People");
        await page.Dialog.GetByLabel("User to explain").FillAsync("ca");
        await ConsolePage.PressAsync(page.Dialog, "carl");
        await Expect(page.Dialog).ToContainTextAsync("carl may only read: carl is in the group auditors");
        await page.InspectAsync("Permissions");
        await ConsolePage.SubmitAsync(page.Dialog, "?ann=none");
        await Expect(page.Dialog).ToContainTextAsync("Changed the permissions of 2 items");
        await page.InspectAsync("PermissionsChanged");
        await ConsolePage.PressAsync(page.Dialog, "Undo");
        await Expect(page.Dialog).ToContainTextAsync("The content stays");
        await ConsolePage.SubmitAsync(page.Dialog);
        await Expect(page.Dialog).ToContainTextAsync("Changed the permissions of 2 items");
        await ConsolePage.PressAsync(page.Dialog, "Close");

        Assert.That(await page.TryAsync(row, "People", "?bob=none"), Does.Contain("2 "));
        Assert.That(page.Commands[^1], Is.EqualTo("nasgate permission set /Accounting --deny bob --recursive"));
        await Expect(row).ToContainTextAsync("bob (denied), accounting, auditors (read)");
    }
}
