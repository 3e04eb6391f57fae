using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>Volumes made, moved, drilled and deleted by the command line, between two gateways on three nodes and etcd.</summary>
[TestFixture, Category("Faults")]
public sealed class VolumeMoveTests
{
    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(1);

    private LabGateways _gateways = null!;

    private static string Servers { get; } =
        $"{LabNetwork.HostAddress}:{LabGateways.PortOf(0)},{LabNetwork.HostAddress}:{LabGateways.PortOf(1)}";

    [SetUp]
    public async Task SetUp()
    {
        _gateways = new LabGateways();
        await _gateways.StartAsync();
        await OwnerAsync("files");
    }

    [TearDown]
    public void TearDown() => _gateways.Dispose();

    [Test]
    public async Task AVolumeMovesWhileAClientWritesAndIsTakenAfterACrash()
    {
        for (var round = 0; round < 3; round++)
        {
            var owner = await OwnerAsync("files");
            var (code, output) = await _gateways.Nasgate.RunAsync(
                "drill", "failover", "--server", Servers, "--to", $"gw{1 - owner}", "--http-port", LabGateways.HttpPortOf(owner));
            Assert.That(code, Is.Zero, output);
            Assert.That(await OwnerAsync("files"), Is.EqualTo(1 - owner));
            TestContext.Progress.WriteLine($"measured: planned move: {output.Trim()}");
        }

        var left = await OwnerAsync("files");
        var before = (await EpochAsync(left))!.Value;
        var drill = await _gateways.Nasgate.RunAsync("drill", "failover", "--server", Servers, "--http-port", LabGateways.HttpPortOf(left));
        Assert.That(drill.Code, Is.Zero, drill.Output);
        TestContext.Progress.WriteLine($"measured: as by a crash: {drill.Output.Trim()}");

        // The other gateway took it, and gives it back: the last move said where it is wanted.
        var isBack = await Poll.UntilAsync(
            async () => await EpochAsync(left) is { } epoch && epoch >= before + 2 && await OwnerAsync("files") == left, StepMax);
        Assert.That(isBack, _gateways.Tails);
    }

    [Test]
    public async Task AVolumeIsMadeServedAndMoved()
    {
        await CreateAsync();
        Assert.That((await _gateways.Nasgate.RunAsync("volume", "create", "more")).Output, Does.Contain("already"));
        var owner = await OwnerAsync("more");
        using (var share = _gateways.Network.Mount(1, LabGateways.PortOf(owner), path: "/more"))
            Assert.That(share.Create(share.Root, "f").Handle, Is.Not.Null);

        var ready = await Poll.UntilAsync(
            async () => (await _gateways.Nasgate.RunAsync("volume", "move", "more", "--to", $"gw{1 - owner}")).Code == 0, StepMax);
        Assert.That(ready, "the volume does not move");
        using (var share = _gateways.Network.Mount(2, LabGateways.PortOf(1 - owner), path: "/more"))
            Assert.That(share.Lookup(share.Root, "f").Status, Is.EqualTo(Nfs3Status.Ok));
        Assert.That((await _gateways.Nasgate.RunAsync("volume", "move", "more", "--to", "nobody")).Output, Does.Contain("has no standby gateway"));
    }

    // One gateway sleeps over it, the owner or the other one, and one node is down.
    [TestCase(true)]
    [TestCase(false)]
    public async Task AVolumeThatWasDeletedIsGoneForGoodAndItsNameIsFree(bool ownerSleeps)
    {
        var files = _gateways.CopiesOf(0).Single();
        await CreateAsync();
        var owner = await OwnerAsync("more");
        var old = _gateways.CopiesOf(0).Single(volume => volume != files);
        Nfs3Handle root;
        using (var share = _gateways.Network.Mount(1, LabGateways.PortOf(owner), path: "/more"))
        {
            root = share.Root;
            Assert.That(share.Create(root, "old").Handle, Is.Not.Null);
        }

        var awake = ownerSleeps ? 1 - owner : owner;
        await _gateways.KillNodeAsync(2);
        Assert.That((await DeleteAsync(awake)).Output, Does.Contain("nothing was deleted"), "Nobody has typed its name.");
        var refused = await DeleteAsync(awake, "--yes");
        Assert.That(refused.Code, Is.Not.Zero);
        Assert.That(refused.Output, Does.Contain("--force"));

        // Not before the refusal: a gateway that has taken over knows of no client.
        _gateways[1 - awake].Signal(Signals.Stop);
        var asked = await _gateways.Nasgate.RunAsync("snapshot", "list", "--volume", "more", "--http-port", LabGateways.HttpPortOf(awake));
        Assert.That(asked.Output, Does.Not.Contain("internal error"), "A silent owner is no fault of this gateway.");
        var (code, output) = await DeleteAsync(awake, "--yes", "--force");
        Assert.That(code, Is.Zero, output);
        await CreateAsync(awake);

        await _gateways.StartNodeAsync(2);
        _gateways[1 - awake].Signal(Signals.Continue);
        Assert.That(await Poll.UntilAsync(() => !IsKept(old), StepMax), _gateways.Tails);
        owner = await OwnerAsync("more");
        var ready = await Poll.UntilAsync(
            async () => (await _gateways.Nasgate.RunAsync(
                "volume", "move", "more", "--to", $"gw{1 - owner}", "--http-port", LabGateways.HttpPortOf(owner))).Code == 0,
            StepMax);
        Assert.That(ready, _gateways.Tails);
        using (var share = _gateways.Network.Mount(2, LabGateways.PortOf(1 - owner), path: "/more"))
            Assert.That(share.Lookup(share.Root, "old").Status, Is.EqualTo(Nfs3Status.NoEntry));

        Assert.That(await Poll.UntilAsync(() => IsStale(root, 1 - owner), StepMax), "clients of the old volume are told so");
    }

    private bool IsKept(string volume) =>
        Enumerable.Range(0, LabCluster.NodeCount).Any(node => _gateways.CopiesOf(node).Contains(volume))
        || Enumerable.Range(0, LabGateways.Count).Any(gateway => _gateways.RowsOf(gateway).Contains(volume));

    // A gateway that has not heard of it yet ends the connection, as the volume may be elsewhere.
    private bool IsStale(in Nfs3Handle root, int gateway)
    {
        using var share = _gateways.Network.Mount(3, LabGateways.PortOf(gateway), path: "/more");
        try
        {
            return share.Lookup(root, "old").Status == Nfs3Status.Stale;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task CreateAsync(int gateway = 0)
    {
        var made = await _gateways.Nasgate.RunAsync("volume", "create", "more", "--http-port", LabGateways.HttpPortOf(gateway));
        Assert.That(made.Code, Is.Zero, made.Output);
    }

    private Task<(int Code, string Output)> DeleteAsync(int gateway, params string[] more) =>
        _gateways.Nasgate.RunAsync(["volume", "delete", "more", "--http-port", LabGateways.HttpPortOf(gateway), .. more]);

    private async Task<ulong?> EpochAsync(int gateway) =>
        (await _gateways.VolumeAsync(gateway, "files"))?.GetProperty("epoch").GetUInt64();

    private Task<int> OwnerAsync(string volume) => _gateways.OwnerAsync(volume, StepMax);
}
