using System.Text.Json;
using Gateway.NfsClient;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>Spread volumes that are nearly full, are cut in two, or have directories with a protection of their own.</summary>
[TestFixture, Category("Faults")]
public sealed class CapacityTests
{
    private const int Mebibyte = 1 << 20;

    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(3);

    private LabDirectory _directory = null!;
    private LabNetwork _network = null!;
    private LabCluster _cluster = null!;

    [SetUp]
    public void Prepare()
    {
        (_directory, _network) = (new LabDirectory(), new LabNetwork());
        _cluster = new LabCluster(_network, _directory);
    }

    [TearDown]
    public void Remove()
    {
        _cluster.Dispose();
        _network.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task ThreeNodesJoinSixFullOnesWhileAKernelClientWrites()
    {
        for (var node = 0; node < 9; node++) _directory.MountSmall(LabCluster.IdOf(node), 320);
        await StartAsync(nodes: 6);
        await UntilAsync(layout => layout.GetProperty("nodes").EnumerateArray().All(node => node.GetProperty("freeBytes").GetInt64() > 0));
        var total = (await VolumeAsync()).GetProperty("totalBytes").GetInt64();
        Fill((int)(0.9 * total / Mebibyte));
        using var guest = await GuestKernel.BootAsync(_network, _directory, "fill.sh");
        Assert.That(await guest.MarkedAsync("working", StepMax));

        await JoinAsync(6, 9);
        guest.Go("joined");
        (await guest.ReportAsync(StepMax)).AssertPassed("fill");
        Assert.That((await VolumeAsync()).GetProperty("totalBytes").GetInt64(), Is.GreaterThan(1.4 * total));
        await VerifyAsync();
    }

    [Test]
    public async Task CodingAndAKernelClientGoOnWhenTwoNodesAreCutOff()
    {
        await StartAsync(nodes: 7);
        Fill(64);
        using var guest = await GuestKernel.BootAsync(_network, _directory, "steady.sh");
        await RunAsync("node", "add", "n7", "--for", "space", "--rate", "8");
        await RunAsync("volume", "set", "files", "--protect", "4+2", "--cold-after", "1s");
        await UntilAsync(layout => layout.GetProperty("codedBytes").GetInt64() > 0 || layout.GetProperty("work") is { ValueKind: JsonValueKind.Object } work
            && work.GetProperty("bytesPerSecond").GetDouble() > 0);

        Filter($"table inet cut {{ chain in {{ type filter hook input priority 0; tcp dport {{ {LabCluster.PortOf(1)}, {LabCluster.PortOf(4)} }} drop; }}; }}");
        var written = guest.Count("written");
        Assert.That(await Poll.UntilAsync(() => guest.Count("written") > written + 20, StepMax), () => _cluster.Gateway.Tail);
        Filter("delete table inet cut");

        await RunAsync("node", "add", "n7", "--for", "space", "--rate", "64");
        await UntilAsync(layout => layout.GetProperty("codedBytes").GetInt64() >= 64 * Mebibyte && layout.GetProperty("survives").GetInt32() == 2);
        guest.Go("stop");
        var report = await guest.ReportAsync(StepMax);
        report.AssertPassed("write");
        report.AssertPassed("compare");
        await VerifyAsync();

        void Filter(string command) => HostCommand.Run("ip", [.. _network.Prefix.Skip(1), "nft", command]);
    }

    [Test]
    public async Task OnlyTheFilesOfADirectoryAreCodedAndAMountOutlastsAStopOfTheVolume()
    {
        await _cluster.StartAsync();
        using var guest = await GuestKernel.BootAsync(_network, _directory, "classes.sh");
        Assert.That(await guest.MarkedAsync("made", StepMax));
        string[] set = ["volume", "set", "files", "--cold-after", "1s", "--yes", "--directory"];
        Assert.That((await _cluster.Nasgate.RunAsync([.. set, "old", "--protect", "4+2"])).Output, Does.Contain("4+2 needs 6 nodes"));
        Assert.That((await _cluster.Nasgate.RunAsync([.. set, "none", "--protect", "2+1"])).Code, Is.Not.Zero);
        Assert.That((await VolumeAsync()).TryGetProperty("layout", out _), Is.False, "a refused change has spread the volume");

        await RunAsync([.. set, "old", "--protect", "2+1"]);
        guest.Go("write");
        Assert.That(await guest.MarkedAsync("written", StepMax));
        await UntilAsync(layout => layout.GetProperty("codedBytes").GetInt64() == 8 * Mebibyte && layout.GetProperty("copiedBytes").GetInt64() >= 4 * Mebibyte);
        Assert.That(await RunAsync("volume", "show", "files"), Does.Contain("new files in /archive: protection 2+1 after 1 second"));

        await RunAsync("volume", "stop", "files", "--force");
        guest.Go("stopped");
        Assert.That(await guest.MarkedAsync("refused", StepMax));
        Assert.That((await VolumeAsync()).GetProperty("isStopped").GetBoolean());
        await RunAsync("volume", "start", "files");
        guest.Go("started");
        (await guest.ReportAsync(StepMax)).AssertPassed("classes");

        await RunAsync("volume", "set", "files", "--directory", "archive", "--inherit");
        await UntilAsync(layout => layout.GetProperty("codedBytes").GetInt64() == 0 && layout.GetProperty("survives").GetInt32() == 2);
        await VerifyAsync();
    }

    private async Task StartAsync(int nodes)
    {
        await _cluster.StartAsync();
        await JoinAsync(LabCluster.NodeCount, nodes);
    }

    private async Task JoinAsync(int from, int to)
    {
        for (var node = from; node < to; node++) await _cluster.JoinAsync(node, "add", "--for", "space", "--yes");
    }

    private void Fill(int mebibytes)
    {
        using var share = _network.Mount(0x100, replyMax: StepMax);
        var block = new byte[Mebibyte];
        new Random(1).NextBytes(block);

        // In a hidden file, because a client counts the files that it lists.
        var file = share.Create(share.Root, ".filling").Handle!.Value;
        for (var at = 0; at < mebibytes; at++)
        {
            var offset = (ulong)at * Mebibyte;
            Assert.That(Jukebox.Repeat(() => share.Write(file, offset, block, Nfs3Stability.Unstable).Status), Is.EqualTo(Nfs3Status.Ok), $"MiB {at} of {mebibytes}");
        }

        Assert.That(Jukebox.Repeat(() => share.Commit(file).Status), Is.EqualTo(Nfs3Status.Ok));
    }

    private Task<string> RunAsync(params string[] arguments) => _cluster.Nasgate.RequireAsync(arguments);

    private Task<JsonElement> VolumeAsync() => _cluster.Nasgate.VolumeAsync();

    private Task UntilAsync(Func<JsonElement, bool> holds) => _cluster.Nasgate.AwaitLayoutAsync(holds, StepMax);

    private async Task VerifyAsync() =>
        Assert.That(await Poll.UntilAsync(async () => (await _cluster.Nasgate.VerifyAsync()).Clean, StepMax), () => _cluster.Gateway.Tail);
}
