using Gateway.SmbClient;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>From <c>nasgate up</c> to a mounted drive, with nothing but what the terminal and the page say.</summary>
[TestFixture, Category("Browser")]
public sealed class FirstMinuteTests
{
    [Test]
    public async Task The_printed_link_leads_to_a_drive_that_another_computer_mounts([Values("off", "on")] string nfs4)
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var guest = await GuestKernel.BootAsync(network, directory, "typed.sh", memoryMebibytes: 256);
        Assert.That(await guest.MarkedAsync("ready", Nasgate.StartMax));
        var nasgate = new Nasgate(network, directory);
        using var gateway = nasgate.StartOnTerminal("up", "--data", directory["data"]);
        var link = (await gateway.LineAsync("  http://", Nasgate.StartMax)).Trim();
        Assert.That((gateway.Output.Contains("SMB user nas, password "), File.Exists(Path.Join(directory["data"], "first-password"))), Is.EqualTo((true, false)));
        Assert.That(() => network.Mount(1), Throws.Exception, "only loopback is served at first");

        var user = SmbUser.New(directory, "nas");
        await using var browser = await LabBrowser.StartAsync(network, directory);
        await using var page = await browser.OpenAsync(link, "Mozilla/5.0 (Windows NT 10.0; Win64; x64)");
        await Expect(page.Main).ToContainTextAsync("Allow access from");
        await Expect(page.Main).ToContainTextAsync("setfacl fails");
        await page.InspectAsync("Welcome");
        await ConsolePage.FillAsync(page.Main, [$"Serve NFS version 4 too={nfs4}"]);
        await ConsolePage.SubmitAsync(
            page.Main, $"Password for \"nas\"={user.Password}", "Allow access from=Local network", "NFS=on", $"Computers={LabNetwork.AddressOf(1)}");
        await Expect(page.Main).ToContainTextAsync($@"net use Z: \\{LabNetwork.HostAddress}\files /user:nas");
        await page.InspectAsync("Ready");
        await ConsolePage.PressAsync(page.Main, "Linux");
        await Expect(page.Main).ToContainTextAsync(nfs4 == "on" ? $"mount -t nfs {LabNetwork.HostAddress}:/files" : "mount -t nfs -o vers=3");
        await ConsolePage.PressAsync(page.Main, "Copy");
        await Expect(page.Main).ToContainTextAsync("Copied");

        await File.WriteAllTextAsync(Path.Combine(guest.Work, "line"), await page.Page.EvaluateAsync<string>("navigator.clipboard.readText()"));
        await using (var second = await browser.OpenAsync(link))
        {
            await Expect(second.Main).ToContainTextAsync("this link was already used");
            await second.InspectAsync("Login");
        }

        await using (var remote = await browser.OpenAsync($"https://{LabNetwork.HostAddress}:8443")) await remote.LogInAsync(user);
        guest.Go("line");
        (await guest.ReportAsync(Nasgate.StartMax)).AssertPassed("typed");
        using (var smb = new SmbTarget(network, user).Open()) Assert.That(smb.Exists("hello"));

        await gateway.KillTreeAsync();
        using var again = nasgate.StartOnTerminal("up", "--data", directory["data"]);
        Assert.That(await again.LineAsync("  https://", Nasgate.StartMax), Does.Not.Contain("#start"));
        using (var smb = new SmbTarget(network, user).Open()) Assert.That(smb.Exists("hello"));
        Assert.That(() => network.Mount(100), Throws.TypeOf<IOException>(), "only the named computer may mount");

        await page.FollowAsync("Open the console");
        await page.GoAsync("Settings");
        await page.DoAsync(page.Row("Cluster settings", "NFS"), "Edit", "NFS=off");
        Assert.That(await nasgate.RequireAsync("volume", "mounts", "files", "--data", directory["data"]), Does.Contain("cifs").And.Not.Contain("-t nfs"));
        await page.DoAsync(page.Row("Cluster settings", "Network"), "Edit", "Allow access from=off");
        Assert.That(() => new SmbTarget(network, user).Open(), Throws.Exception);
    }
}
