using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>A cluster that grows and shrinks by the console alone.</summary>
[TestFixture, Category("Browser")]
public sealed partial class ConsoleMachineTests
{
    private const string List = "Machines of the cluster";
    private const string Addresses = "Addresses for clients";

    [Test]
    public async Task Machines_are_invited_maintained_and_removed()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await using var browser = await LabBrowser.StartAsync(machines.Network, machines.Directory);
        await using var page = await browser.OpenAsync(Link().Match(await machines.RunAsync(1, "console")).Value);
        await page.GoAsync("Machines");
        await Expect(page.Card(List)).ToContainTextAsync("1 machine: its loss makes files unavailable");

        var token = Token().Match(await page.TryAsync(page.Main, "Add a machine")).Value;
        await Expect(page.Card("Open invitations")).ToContainTextAsync("0 of 2 machines");
        await machines.JoinAsync(2, token);
        await Expect(page.Card(List)).ToContainTextAsync("Add a third; a small one will do.");
        await machines.JoinAsync(3, token);
        await Expect(page.Card(List)).ToContainTextAsync("3 machines: tolerates 1 failure.");
        await page.DoAsync(page.Main, "Add address", $"IP address={LabMachines.ServiceAddress}");
        await Expect(page.Row(Addresses, LabMachines.ServiceAddress)).ToContainTextAsync("files");

        await page.DoAsync(RowOf(2), "Maintenance");
        await Expect(RowOf(2)).ToContainTextAsync("End maintenance");
        await page.InspectAsync("Machines-three");
        Assert.That(await page.TryAsync(RowOf(3), "Maintenance"), Does.Contain("files would be unavailable without m3"));
        await page.DoAsync(RowOf(2), "End maintenance");

        await ConsolePage.PressAsync(RowOf(3), "Remove");
        await Expect(page.Dialog).ToContainTextAsync("Afterwards, 2 machines: the loss of");
        await page.InspectAsync("Machines-remove");
        await ConsolePage.SubmitAsync(page.Dialog, "Confirm name=m3");
        await Expect(RowOf(3)).ToHaveCountAsync(0);
        await page.DoAsync(page.Row(Addresses, LabMachines.ServiceAddress), "Remove");
        await Expect(page.Card(Addresses)).ToContainTextAsync("No address yet");

        ILocator RowOf(int machine) => page.Row(List, LabMachines.AddressOf(machine));
    }

    [Test]
    public async Task The_page_of_a_spread_volume_says_what_the_machines_tolerate()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        await machines.GrowAsync();
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "3", "--yes");
        await using var browser = await LabBrowser.StartAsync(machines.Network, machines.Directory);
        await using var page = await browser.OpenAsync(Link().Match(await machines.RunAsync(2, "console")).Value);
        await page.GoAsync("Nodes");
        await Expect(page.Card("Space of files")).ToContainTextAsync("3 machines: tolerates 1 failure.");

        machines.PowerOff(3);
        await Expect(page.Card("Space of files")).ToContainTextAsync("3 machines, m3 offline: the loss of m1 or m2 makes files unavailable.");
        await page.InspectAsync("Nodes-machine-offline");
    }

    [GeneratedRegex(@"https://\S+")]
    private static partial Regex Link();

    [GeneratedRegex(@"nasgate1-\S+")]
    private static partial Regex Token();
}
