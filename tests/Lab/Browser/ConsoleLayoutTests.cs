using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Gateway.Lab.Browser;

/// <summary>A volume is spread, and a node is drained, by the console alone.</summary>
[TestFixture, Category("Browser")]
public sealed partial class ConsoleLayoutTests
{
    private const string Space = "Space of files";

    [Test]
    public async Task A_volume_is_spread_and_a_node_is_drained()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1, "--listen", "0.0.0.0");
        var file = machines.Directory["content"];
        await File.WriteAllBytesAsync(file, new byte[8 << 20]);
        using var put = new HostProcess(
            [.. machines.PrefixOf(1), "sh", "-c", "exec \"$0\" file put /content --data \"$1\" < \"$2\"", LabRun.Program, machines.DataOf(1), file],
            new Dictionary<string, string> { ["NASGATE_LOGIN"] = machines.Directory["login.json"] });
        Assert.That(await put.EndAsync(LabMachines.StepMax), Is.Zero, () => put.Tail);
        await using var browser = await LabBrowser.StartAsync(machines.Network, machines.Directory);
        await using var page = await browser.OpenAsync(Link().Match(await machines.RunAsync(1, "console")).Value);
        await page.GoAsync("Nodes");

        await page.DoAsync(page.Main, "Spread", "Protection=2+1");
        await Expect(page.Card(Space)).ToContainTextAsync("Content survives the loss of 1 node");
        Assert.That(await page.TryAsync(RowOf("node3"), "Drain"), Does.Contain("2+1 needs 3 nodes"));

        await page.DoAsync(page.Main, "Change protection", "Protection=2");
        await page.DoAsync(RowOf("node3"), "Drain");
        await Expect(RowOf("node3")).ToContainTextAsync("draining");
        await page.InspectAsync("Nodes-spread");
        await page.DoAsync(RowOf("node3"), "Use again");
        await Expect(RowOf("node3")).Not.ToContainTextAsync("draining");

        ILocator RowOf(string node) => page.Row("Nodes of files", node);
    }

    [GeneratedRegex(@"https://\S+")]
    private static partial Regex Link();
}
