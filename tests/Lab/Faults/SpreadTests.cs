using System.Text.Json;

namespace Gateway.Lab.Faults;

/// <summary>Spread and coded volumes, as real processes under a kernel client.</summary>
[TestFixture, Category("Faults")]
public sealed class SpreadTests
{
    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(3);

    [Test]
    public async Task CodedFilesAndSnapshotsSurviveTwoEmptiedNodes()
    {
        using var directory = new LabDirectory();
        using var network = new LabNetwork();
        using var cluster = new LabCluster(network, directory);
        await cluster.StartAsync();
        await RunAsync("history", "on");
        await RunAsync("quota", "set", "directory", "/", "--hard", "10G");
        using var guest = await GuestKernel.BootAsync(network, directory, "spread.sh");
        Assert.That(await guest.MarkedAsync("written", StepMax));
        await RunAsync("snapshot", "add", "before");
        for (var node = 3; node < 6; node++) await cluster.JoinAsync(node, "add", "--for", "space", "--yes");
        guest.Go("change");
        Assert.That(await guest.MarkedAsync("changed", StepMax));

        await RunAsync("volume", "set", "files", "--protect", "4+2", "--cold-after", "1s");
        await UntilAsync(layout => layout.GetProperty("codedBytes").GetInt64() >= 40 << 20 && layout.GetProperty("work").ValueKind == JsonValueKind.Null);
        var content = (await cluster.Nasgate.VolumeAsync()).GetProperty("layout").GetProperty("codedBytes").GetInt64();
        await UntilAsync(layout => layout.GetProperty("nodes").EnumerateArray().Sum(node => node.GetProperty("usedBytes").GetInt64()) < 1.6 * content);
        TestContext.Progress.WriteLine(await RunAsync("volume", "show", "files"));

        int[] lost = [1, 4];
        foreach (var node in lost) await cluster.KillNodeAsync(node);
        guest.Go("compare");
        var compared = await guest.MarkedAsync("compared", StepMax);
        foreach (var node in lost)
        {
            Directory.Delete(cluster.DataOf(node), recursive: true);
            await cluster.StartNodeAsync(node);
        }

        Assert.That(await Poll.UntilAsync(async () => (await cluster.Nasgate.VerifyAsync()).Clean, StepMax), () => cluster.Gateway.Tail);
        guest.Go("stop");
        var report = await guest.ReportAsync(StepMax);
        Assert.That(compared, report.Output);
        report.AssertPassed("spread");
        foreach (var line in report.Measured) TestContext.Out.WriteLine(line);

        Task<string> RunAsync(params string[] arguments) => cluster.Nasgate.RequireAsync(arguments);

        Task UntilAsync(Func<JsonElement, bool> holds) => cluster.Nasgate.AwaitLayoutAsync(holds, StepMax);
    }

    [Test]
    public async Task ASnapshotKeepsTheDeletedFilesOfADirectoryWithItsOwnProtection()
    {
        using var machines = new LabMachines();
        await machines.UpAsync(1);
        await machines.ShellAsync(1, $"""
            cd {machines.Directory.Root}
            head -c 300000 /dev/urandom > content
            nasgate file mkdir /old
            nasgate volume set files --directory old --protect 2+1 --yes
            nasgate file put /a < content
            nasgate file put /old/b < content
            nasgate snapshot add s
            nasgate file put /later < content
            for file in /a /old/b /later; do nasgate file remove $file; done
            """);

        // The last file is in no snapshot. When it has gone, so has all else that may. Setting the window moves the floor.
        await machines.AwaitAsync(1, ["history"], volumes => HistoryBytesOf(volumes) > 0);
        var isFreed = await Poll.UntilAsync(
            async () =>
            {
                await machines.RunAsync(1, "history", "on", "--keep", "1s");
                return HistoryBytesOf(await machines.AskAsync(1, "history")) == 0;
            },
            StepMax);
        Assert.That(isFreed, () => machines.Tails);
        machines.PowerOff(1);
        await machines.UpAsync(1);
        await machines.ShellAsync(1, $"for file in /a /old/b; do nasgate file get $file --at s | cmp - {machines.Directory["content"]}; done");
        await machines.RunAsync(1, "verify");

        static long HistoryBytesOf(JsonElement volumes) => volumes[0].GetProperty("history").GetProperty("bytes").GetInt64();
    }

    [Test]
    public async Task AFourthMachineBringsItsSpaceAndAnotherLeavesUnderAKernelClient()
    {
        using var machines = new LabMachines();
        await machines.CreateAsync();
        await machines.RunAsync(1, "volume", "set", "files", "--protect", "2+1", "--cold-after", "1s", "--yes");
        using var guest = await machines.BootClientAsync("load.sh");
        var working = await guest.MarkedAsync("working", StepMax);
        Assert.That((await machines.TryAsync(1, "machine", "remove", "m3", "--yes")).Output, Does.Contain("needs 3 nodes, and 2 would be left"));

        await machines.JoinAsync(4, await machines.InviteAsync(1));
        await machines.AwaitAsync(1, ["volume", "show", "files"], volume => volume.TryGetProperty("layout", out var layout)
            && layout.GetProperty("nodes").EnumerateArray().Any(node => node.GetProperty("location").GetString() == "m4" && node.GetProperty("trays").GetInt32() > 0));
        await machines.RunAsync(1, "machine", "remove", "m2", "--yes");
        await machines.SettleAsync(1, 3, 4);

        guest.Go("stop");
        var report = await guest.ReportAsync(StepMax);
        Assert.That(working, report.Output);
        report.AssertPassed("load");
        await machines.AwaitAsync(1, ["verify"], verified => verified.GetProperty("clean").GetBoolean());
    }
}
