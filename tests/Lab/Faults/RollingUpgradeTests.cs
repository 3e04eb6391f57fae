using System.Net;
using System.Net.Sockets;
using Gateway.Lab.Scenarios.Load;
using Gateway.Protocol.Nfs3;

namespace Gateway.Lab.Faults;

/// <summary>A cluster of format 2, with two gateways on three nodes and etcd, is upgraded one process after the other.</summary>
[TestFixture, Category("Faults")]
public sealed class RollingUpgradeTests
{
    private const string Commit = "f38f6cf";

    private static readonly TimeSpan StepMax = TimeSpan.FromMinutes(1);
    private static readonly string[] NeedsFormat3 = ["share", "add", "mac", "--directory", "/", "--options", "macmodes"];

    private string _older = "";
    private LabGateways _cluster = null!;
    private AppendingNfsClient? _client;

    [OneTimeSetUp]
    public async Task BuildOlderProgram() => _older = await ReleasedProgram.BuildAsync(Commit);

    [TearDown]
    public void TearDown()
    {
        _client?.Dispose();
        _client = null;
        _cluster.Dispose();
    }

    [Test]
    public async Task AClientSeesNoErrorAndLosesNothing()
    {
        _cluster = new LabGateways { Program = _older };
        await _cluster.StartAsync();
        var last = await _cluster.OwnerAsync("files", StepMax);
        var first = 1 - last;
        StartClient(last);

        await UpgradeNodeAsync(0);
        await _cluster.StopAsync(first);
        await StartGatewayAsync(first, LabRun.Program);
        await AssertRefusedAsync(first, $"gateway gw{last} has an older version");
        Assert.That(await RunAsync(first, "status"), Does.Contain($"an older version: gateway gw{last}, node n2, node n3"));

        // The older gateway stops, and comes back as it was. It must be able to use all that the newer one has written meanwhile.
        await _cluster.StopAsync(last);
        Assert.That(await _cluster.OwnerAsync("files", StepMax), Is.EqualTo(first));
        await RunAsync(first, "share", "add", "plain", "--directory", "/");
        var root = RootAt(first);
        await UpgradeNodeAsync(1);
        await AssertRefusedAsync(first, $"gateway gw{last} (stopped) has an older version");
        await StartGatewayAsync(last, _older);
        Assert.That(await Poll.UntilAsync(async () => (await TryAsync(first, "volume", "move", "files", "--to", $"gw{last}")).Code == 0, StepMax));
        Assert.That(await RunAsync(last, "share", "list"), Does.Contain("plain"));
        using (var share = _cluster.Network.Mount(0x300, LabGateways.PortOf(last)))
            Assert.That(share.GetAttributes(root).Status, Is.EqualTo(Nfs3Status.Ok), "a mount from the newer gateway");

        await UpgradeNodeAsync(2);
        await _cluster.StopAsync(last);
        await StartGatewayAsync(last, LabRun.Program);
        await Poll.UntilAsync(async () => !(await RunAsync(first, "status")).Contains("older", StringComparison.Ordinal), StepMax);
        await RunAsync(first, NeedsFormat3);
        await AssertOlderGatewayCannotStartAsync();
        await AssertNothingIsLostAsync();
    }

    [Test]
    public async Task ThePeopleOfAShareChangeWhileItsOwnerIsOlder()
    {
        _cluster = new LabGateways { Program = await ReleasedProgram.BuildAsync("8dbc575") };
        await _cluster.StartAsync();
        var standby = 1 - await _cluster.OwnerAsync("files", StepMax);
        await _cluster.StopAsync(standby);
        _cluster.Program = LabRun.Program;
        _cluster.Serve(standby);
        await _cluster[standby].LineAsync("nasgate: ready", Nasgate.StartMax);

        await RunAsync(standby, "share", "add", "team", "--write", "everyone");
        var changed = await RunAsync(standby, "share", "set", "team", "--remove", "everyone", "--guests", "read", "--comment", "for visitors", "--yes");

        Assert.That(changed, Does.Contain("for visitors").And.Contain("read: guests").And.Not.Contain("write: everyone"));
    }

    private void StartClient(int owner)
    {
        using var share = _cluster.Network.Mount(0x100, LabGateways.PortOf(owner));
        IPEndPoint[] gateways = [.. Enumerable.Range(0, LabGateways.Count).Select(
            gateway => new IPEndPoint(IPAddress.Parse(LabNetwork.HostAddress), LabGateways.PortOf(gateway)))];
        _client = new AppendingNfsClient(new HardMount(Connect, gateways, 0x1000), share.Root, share.Create(share.Root, "log").Handle!.Value);
        _client.Start();

        Socket Connect(IPEndPoint gateway)
        {
            var socket = _cluster.Network.Enter(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
            try
            {
                socket.Connect(gateway);
                return socket;
            }
            catch (SocketException)
            {
                socket.Dispose();
                throw;
            }
        }
    }

    private Nfs3Handle RootAt(int gateway)
    {
        using var share = _cluster.Network.Mount(0x200, LabGateways.PortOf(gateway));
        return share.Root;
    }

    private async Task UpgradeNodeAsync(int node)
    {
        await _cluster.StopNodeAsync(node);
        await AssertClientGoesOnAsync();
        _cluster.Program = LabRun.Program;
        await _cluster.StartNodeAsync(node);

        // As the manual says: the next process waits until this node is up and has all data.
        var owner = await _cluster.OwnerAsync("files", StepMax);
        var isBack = await Poll.UntilAsync(
            async () => await _cluster.VolumeAsync(owner, "files") is { } volume
                && volume.GetProperty("nodes").EnumerateArray().All(one => one.GetProperty("state").GetString() == "up")
                && (await TryAsync(owner, "heal", "--now")).Code == 0,
            StepMax);
        Assert.That(isBack, _cluster.Tails);
    }

    private async Task StartGatewayAsync(int gateway, string program)
    {
        _cluster.Program = program;
        _cluster.Serve(gateway);
        await _cluster[gateway].LineAsync("nasgate: ready", Nasgate.StartMax);
        await AssertClientGoesOnAsync();
    }

    private async Task AssertClientGoesOnAsync()
    {
        var before = _client!.Acknowledged;
        Assert.That(await Poll.UntilAsync(() => _client.Acknowledged >= before + 10, StepMax), () => _cluster.Tails);
    }

    private async Task AssertRefusedAsync(int gateway, string reason)
    {
        var (code, output) = await TryAsync(gateway, [.. NeedsFormat3, "--json"]);
        Assert.That(code, Is.EqualTo(1), output);
        Assert.That(output, Does.Contain("\"conflict\"").And.Contain(reason));
    }

    private async Task AssertOlderGatewayCannotStartAsync()
    {
        var isRaised = await Poll.UntilAsync(
            async () => (await _cluster.Nasgate.RunAsync(["cluster", "export", "-", .. LabEtcd.Options])).Output.Contains(
                "\"format\": 11,\n      \"cluster\"", StringComparison.Ordinal),
            StepMax);
        Assert.That(isRaised, _cluster.Tails);

        using var directory = new LabDirectory();
        var (code, output) = await _cluster.Nasgate.Of(_older).RunAsync(
            ["serve", "--id", "late", "--data", directory["late"], "--http-port", "8090", "--https-port", "none", .. LabEtcd.Options]);
        Assert.That(code, Is.EqualTo(2), output);
        Assert.That(output, Does.Contain("the control plane has the form 11"));
    }

    private async Task AssertNothingIsLostAsync()
    {
        await AssertClientGoesOnAsync();
        _client!.Stop();
        Assert.That(_client.Errors, Is.Empty, _cluster.Tails);

        var owner = await _cluster.OwnerAsync("files", StepMax);
        using (var share = _cluster.Network.Mount(0x400, LabGateways.PortOf(owner))) Assert.That(_client.Missing(share), Is.Empty);
        await RunAsync(owner, "heal", "--now");
        await RunAsync(owner, "verify");
        TestContext.Out.WriteLine($"measured: {_client.Acknowledged} files and blocks, longest wait {_client.LongestGap.TotalSeconds:F1} s");
    }

    private Task<(int Code, string Output)> TryAsync(int gateway, params string[] command) =>
        _cluster.Nasgate.RunAsync([.. command, "--http-port", LabGateways.HttpPortOf(gateway)]);

    private async Task<string> RunAsync(int gateway, params string[] command)
    {
        var (code, output) = await TryAsync(gateway, command);
        Assert.That(code, Is.Zero, output);
        return output;
    }
}
