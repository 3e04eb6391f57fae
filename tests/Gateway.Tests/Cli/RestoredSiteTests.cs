using System.Text.Json.Nodes;
using Gateway.Cli.Processes;
using Gateway.Tests.Nfs.Rpc;

namespace Gateway.Tests.Cli;

/// <summary>What a site that was restored from a backup says about itself.</summary>
public sealed class RestoredSiteTests : DisasterFixture
{
    private string _disk = "";

    [SetUp]
    public void MakeDisk() => _disk = Directory.CreateTempSubdirectory("nasgate-usb").FullName;

    [TearDown]
    public void RemoveDisk() => Directory.Delete(_disk, recursive: true);

    [Test]
    public async Task The_start_and_the_status_tell_of_a_rehearsal_and_of_content_that_is_not_back()
    {
        await RestoreAsync();
        Directory.Move($"{_disk}/usb", $"{_disk}/away");
        using var printed = new StringWriter();
        await using (new Server(stop => TestConsole.RunAsync(() => UpProcess.RunAsync(Options, nodeCount: 3, witness: false, stop), printed)))
        {
            await AwaitStatusAsync(volume => volume.State == "serving");
            await Eventually.HoldsAsync(async () => (await CallAsync("status")).Contains("the backup cannot be read"));
            Assert.That(await CallAsync("status"), Does.Contain("rehearsal of a restore").And.Contain("volume files still needs the backup").And.Not.Contain("no backup;"));
            var site = JsonNode.Parse(await CallAsync("status --json"))!["cluster"]!["restoredSite"]!;
            Assert.That($"{site["isRehearsal"]} {site["volumes"]![0]!["volume"]}", Is.EqualTo("true files"));

            Directory.Move($"{_disk}/away", $"{_disk}/usb");
            await CallAsync("backup resume --yes");
            await Eventually.HoldsAsync(async () => !(await CallAsync("status --json")).Contains("restoredSite"));
            Assert.That(await CallAsync("status"), Does.Contain("backup usb: ").And.Not.Contain("rehearsal"));
        }

        Assert.That(printed.ToString(), Does.Match("This site is a rehearsal of a restore.*\n.*backup resume"));
    }

    private async Task RestoreAsync()
    {
        string key;
        await using (Up())
        {
            await WriteFilesAsync();
            await CallAsync($"backup add {_disk}/usb");
            await CallAsync("backup sync");
            key = await CallAsync("backup key");
        }

        Lose("");
        await File.WriteAllTextAsync($"{_disk}/key", key);
        await RunAsync(ExitCode.Success, $"backup restore {_disk}/usb --key-file {_disk}/key");
    }
}
