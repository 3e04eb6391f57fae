using System.IO.Compression;
using System.Security.Cryptography;
using Gateway.Lab.Life.Clients;
using Gateway.Protocol.Nfs3;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>The file browser: large folders, selections, whole folders, and uploads that break off.</summary>
[TestFixture, Category("Browser")]
public sealed class ConsoleFileTests : ConsoleFixture
{
    private const string Now = "Current files";

    private static readonly string[] OddNames =
        ["<img src=x onerror=alert(1)> \"it's\" & 100%#?", "تقرير 2026 (نهائي).pdf", "\u202Egpj.exe", string.Concat(Enumerable.Repeat("long", 63))];

    private ILocator Rows => Console.Card(Now).Locator("tbody tr");

    [Test]
    public async Task A_large_folder_is_turned_sorted_and_searched()
    {
        using var nfs = Network.Mount(1);
        var folder = nfs.MkDir(nfs.Root, "scans").Handle!.Value;
        var first = nfs.Create(folder, "scan 1").Handle!.Value;
        for (var i = 2; i < 1100; i++) nfs.Link(first, folder, $"scan {i}");
        nfs.Write(nfs.Create(folder, "scan 1100").Handle!.Value, 0, new byte[2000], Nfs3Stability.FileSync);
        nfs.Create(nfs.MkDir(folder, "older").Handle!.Value, "Invoice.pdf");

        await OpenFolderAsync("scans");
        await Expect(Console.Card(Now)).ToContainTextAsync("1–200 of 1,101 items");
        await ConsolePage.PressAsync(Console.Main, "Next");
        await Expect(Rows.First).ToContainTextAsync("scan 200");
        await Console.FollowAsync("Size");
        await Expect(Rows.Nth(1)).ToContainTextAsync("scan 1100");

        await Console.Main.GetByLabel("Search by name").FillAsync("SCAN 109");
        await Expect(Rows).ToHaveCountAsync(11);
        await Console.Main.GetByLabel("Search by name").FillAsync("*.pdf");
        await Expect(Console.Main).ToContainTextAsync("No name matches.");
        await Console.Main.GetByLabel("Include subfolders").CheckAsync();
        await Expect(Rows).ToContainTextAsync(["older/Invoice.pdf"]);
    }

    [Test]
    public async Task Several_files_are_downloaded_moved_and_deleted()
    {
        using var nfs = Network.Mount(2);
        var folder = nfs.MkDir(nfs.Root, "mixed").Handle!.Value;
        var done = nfs.MkDir(folder, "done").Handle!.Value;
        foreach (var name in OddNames) nfs.MkDir(done, name + "s");
        foreach (var name in OddNames.Append("0 stays")) nfs.Write(nfs.Create(folder, name).Handle!.Value, 0, "text"u8, Nfs3Stability.FileSync);

        await OpenFolderAsync("mixed");
        await Rows.Nth(2).GetByRole(AriaRole.Checkbox).CheckAsync();
        await Rows.Last.GetByRole(AriaRole.Checkbox).ClickAsync(new() { Modifiers = [KeyboardModifier.Shift] });
        await Expect(Console.Main).ToContainTextAsync("4 selected");
        await Console.InspectAsync("Selection");
        using (var archive = await DownloadArchiveAsync("Download selected")) Assert.That(archive.Entries.Select(entry => entry.FullName), Is.EquivalentTo(OddNames));

        await ConsolePage.PressAsync(Console.Main, "Move selected");
        await ConsolePage.PressAsync(Console.Dialog, "done");
        await Expect(Console.Dialog.GetByLabel("Folders", new() { Exact = true })).ToContainTextAsync(OddNames[0]);
        await Console.InspectAsync("Picker");
        await ConsolePage.SubmitAsync(Console.Dialog);
        await Expect(Rows).ToHaveCountAsync(2);
        Assert.That(OddNames.Select(name => nfs.Lookup(done, name).Status), Is.All.EqualTo(Nfs3Status.Ok));

        await Console.Row(Now, "0 stays").DragToAsync(Console.Row(Now, "done"));
        await Expect(Console.Dialog.GetByLabel("Destination folder")).ToHaveValueAsync("/mixed/done");
        await ConsolePage.PressAsync(Console.Dialog, "Cancel");

        await Console.FollowAsync("Space used");
        await SeeAsync("Space used", "done", "16 B");
        await Console.InspectAsync("Space");
        await Console.FollowAsync("Show files");
        await Expect(Rows).ToHaveCountAsync(2);
        await Console.Main.GetByLabel("Select all").CheckAsync();
        await DoAsync("Delete selected");
        await Expect(Console.Main).ToContainTextAsync("This folder is empty.");
    }

    [Test]
    public async Task Whole_folders_go_up_and_down()
    {
        var local = System.IO.Directory.CreateDirectory(Directory["project"]);
        local.CreateSubdirectory("empty");
        var deep = local.CreateSubdirectory("a/b");
        for (var i = 0; i < 120; i++) await File.WriteAllTextAsync(Path.Combine(deep.FullName, $"{i}.txt"), $"{i}");
        await Nasgate.ShellAsync("nasgate file mkdir /dropped; nasgate file mkdir /chosen");

        await OpenFolderAsync("dropped");
        await DropAsync(local.FullName);
        await SeeAsync(Now, "project");
        await Expect(Console.Card("Uploads")).ToHaveCountAsync(0);
        using (var archive = await DownloadArchiveAsync("Download folder"))
        {
            Assert.That(archive.Entries.Select(entry => entry.FullName), Does.Contain("project/empty/"));
            Assert.That(archive.Entries, Has.Count.EqualTo(124));
            Assert.That(await new StreamReader(await archive.GetEntry("project/a/b/77.txt")!.OpenAsync()).ReadToEndAsync(), Is.EqualTo("77"));
        }

        await OpenFolderAsync("chosen");
        await (await Console.Page.RunAndWaitForFileChooserAsync(() => ConsolePage.PressAsync(Console.Main, "Upload folder"))).SetFilesAsync(local.FullName);
        await SeeAsync(Now, "project");
        await Expect(Console.Card("Uploads")).ToHaveCountAsync(0);
        Assert.That(await Nasgate.ShellAsync("nasgate file get /chosen --zip | grep -ac project/a/b/119.txt"), Does.Not.StartWith("0"));
        Assert.That(await Nasgate.ShellAsync("nasgate file usage /chosen"), Does.Match(@"120 +project/"));
    }

    [Test]
    public async Task An_earlier_version_is_downloaded_or_its_refusal_is_shown()
    {
        await Nasgate.ShellAsync("nasgate file mkdir /drafts; echo first | nasgate file put /drafts/plan");
        var at = await Office.PassSecondAsync();
        await Nasgate.ShellAsync("echo second | nasgate file put /drafts/plan --replace");
        await Console.Page.GotoAsync($"{Address}/#/snapshots?path=/drafts&at={at}");
        var row = Console.Row("Earlier versions", "plan");

        var download = await Console.Page.RunAndWaitForDownloadAsync(() => ConsolePage.PressAsync(row, "Download"));
        Assert.That(await File.ReadAllTextAsync(await download.PathAsync()), Is.EqualTo("first\n"));

        await Console.Page.RouteAsync(
            address => address.Contains("/content?"), route => route.FulfillAsync(new() { Status = 404, Json = new { detail = "it was dropped" } }));
        await ConsolePage.PressAsync(row, "Download");
        await Expect(Console.Dialog).ToContainTextAsync("was dropped");
    }

    [Test]
    public async Task An_upload_goes_on_in_a_new_tab()
    {
        var content = RandomNumberGenerator.GetBytes(5 << 20);
        await File.WriteAllBytesAsync(Directory["film.bin"], content);
        await Nasgate.ShellAsync("nasgate file mkdir /films; echo old | nasgate file put /films/notes");
        await File.WriteAllTextAsync(Directory["notes"], "new");
        await using (var first = await OpenAsync(Admin.User))
        {
            await first.Page.RouteAsync(address => address.Contains("offset=") && !address.EndsWith("offset=0"), route => route.AbortAsync());
            await first.GoAsync("Files");
            await first.FollowAsync("films");
            await Expect(first.Row(Now, "notes")).ToBeVisibleAsync();
            await first.UploadAsync(Directory["film.bin"], Directory["notes"]);
            await Expect(first.Card("Uploads")).ToContainTextAsync("Waiting for the gateway");
            await Expect(first.Card("Uploads")).ToContainTextAsync("/films/notes already exists");
            await first.InspectAsync("Uploads");
        }

        await OpenFolderAsync("films");
        await SeeAsync(Now, ".nasgate-upload-", "1 MiB");
        var piece = await Console.Page.RunAndWaitForRequestAsync(() => Console.UploadAsync(Directory["film.bin"]), request => request.Method == "PUT");
        await SeeAsync(Now, "film.bin", "5 MiB");

        Assert.That(piece.Url, Does.EndWith($"offset={1 << 20}"));
        Assert.That(await Nasgate.ShellAsync("nasgate file get /films/film.bin | sha256sum"), Does.StartWith(Convert.ToHexStringLower(SHA256.HashData(content))));
        await SeeNoAsync(Now, ".nasgate-upload-");
    }

    [Test]
    public async Task The_audit_is_searched_by_name_and_date()
    {
        await Nasgate.ShellAsync("nasgate file mkdir /Budget-2027; nasgate file mkdir /other");
        await Console.GoAsync("Audit");
        await ConsolePage.SubmitAsync(Console.Main, "Name contains=budget", "From=2020-01-01");
        await Expect(Console.Card("Audit trail").Locator("tbody tr")).ToHaveTextAsync([new System.Text.RegularExpressions.Regex("/Budget-2027")]);
        await Console.InspectAsync("AuditSearch");
        Assert.That(await Nasgate.ShellAsync(await Console.Main.Locator("code").InnerTextAsync()), Does.Contain("/Budget-2027").And.Not.Contain("/other"));

        await ConsolePage.SubmitAsync(Console.Main, "To=2020-12-31");
        await Expect(Console.Main).ToContainTextAsync("No matching records.");
    }

    private async Task OpenFolderAsync(string name)
    {
        await Console.Page.GotoAsync($"{Address}/#/files?path=/{name}");
        await Expect(Console.Main.GetByLabel("Path")).ToContainTextAsync(name);
    }

    private async Task<ZipArchive> DownloadArchiveAsync(string button) =>
        await ZipFile.OpenReadAsync(await (await Console.Page.RunAndWaitForDownloadAsync(() => ConsolePage.PressAsync(Console.Main, button))).PathAsync());

    // Only the browser's own protocol can drop a real folder.
    private async Task DropAsync(string path)
    {
        var protocol = await Console.Page.Context.NewCDPSessionAsync(Console.Page);
        var data = new { items = Array.Empty<object>(), files = new[] { path }, dragOperationsMask = 1 };
        foreach (var type in new[] { "dragEnter", "dragOver", "drop" })
            await protocol.SendAsync("Input.dispatchDragEvent", new() { ["type"] = type, ["x"] = 800, ["y"] = 600, ["data"] = data });
    }
}
