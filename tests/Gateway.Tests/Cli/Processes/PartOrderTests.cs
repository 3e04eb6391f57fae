using System.Net;
using System.Net.Sockets;
using Gateway.Cli.Processes;
using Gateway.EtcdServer;
using Gateway.Network.Addresses;
using Gateway.Settings;
using Gateway.Tests.Hosting;
using Microsoft.Extensions.Logging;

namespace Gateway.Tests.Cli.Processes;

/// <summary>The parts of the real processes, as their logs list them, and when systemd learns that they are ready (ADR 32).</summary>
[NonParallelizable, FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class PartOrderTests : IDisposable
{
    private const string Running = "READY=1\nSTATUS=Running";

    private static readonly string[] GatewayParts =
    [
        "readiness port", "control plane", "console certificates", "HTTP port", "wait for control plane",
        "exports and shares", "users", "user watch", "formats", "domain", "read domain", "cluster settings", "known machines", "known gateways", "audit trail", "file server",
        "readiness answers", "sharing watch", "claim access", "NFS version 4", "personal folders", "service addresses", "address watch",
        "copy of the records", "backups", "majority reads", "disk watch",
        "volumes", "gateway",
        "domain upkeep", "account upkeep", "volume metrics", "certificate metrics", "metrics port", "operations", "discovery", "announced name", "API", "HTTP requests",
    ];

    private readonly string _directory = Directory.CreateTempSubdirectory("nasgate-order").FullName;
    private readonly CancellationTokenSource _stop = new();
    private readonly SystemdSocket _systemd;

    public PartOrderTests() => _systemd = new SystemdSocket(_directory);

    private ProcessOptions Process => new()
    {
        DataDirectory = _directory,
        SecretFile = Path.Combine(_directory, "secret"),
        LogLevel = LogLevel.Debug,
        MetricsPort = FreePort.Find(),
    };

    private GatewayOptions Options => LocalGateway.Options() with
    {
        Process = Process,
        NfsPort = FreePort.Find(),
        HttpPort = FreePort.Find(),
        Addresses = new ServiceAddressOptions { ReadyPort = FreePort.Find() },
    };

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _systemd.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Up_is_ready_when_clients_can_connect_and_stops_its_nodes_last()
    {
        var options = Options;
        var running = UpProcess.RunAsync(options, nodeCount: 1, witness: false, _stop.Token);

        // On a busy machine the first message may be that of a long wait.
        var message = await _systemd.ReceiveReadyAsync();
        Assert.That(message, Does.StartWith("READY=1\n"));
        while (!message.EndsWith("STATUS=Running", StringComparison.Ordinal)) message = await _systemd.ReceiveAsync();
        using (var client = new TcpClient()) await client.ConnectAsync(IPAddress.Loopback, options.NfsPort);

        await StopAsync(
            running, ["link trust", "nodes", "open nodes", "node metrics", .. GatewayParts, "check client ports", "HTTPS port", "machine upkeep", "serve volumes"]);
    }

    [Test]
    public async Task A_standby_is_ready_without_a_volume()
    {
        var running = GatewayProcess.RunAsync(Options with { Id = "gw1", Replicas = 3 }, _stop.Token);

        Assert.That(await _systemd.ReceiveReadyAsync(), Is.EqualTo(Running));
        await StopAsync(running, ["link trust", .. GatewayParts, "warm-up", "check client ports", "HTTPS port", "announcement", "balancer", "machine upkeep", "serve volumes"]);
    }

    [Test]
    public async Task A_node_is_ready_when_it_listens()
    {
        var listen = new IPEndPoint(IPAddress.Loopback, FreePort.Find());
        var running = NodeProcess.RunAsync(new NodeOptions { Process = Process, Id = "n1", Listen = listen }, _stop.Token);

        Assert.That(await _systemd.ReceiveAsync(), Is.EqualTo(Running));
        using (var client = new TcpClient()) await client.ConnectAsync(listen);
        await StopAsync(running, ["link trust", "node", "node port", "node metrics", "certificate metrics", "metrics port"]);
    }

    [Test]
    public async Task A_port_in_use_stops_the_parts_that_have_started()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;

        await Assert.ThatAsync(
            () => UpProcess.RunAsync(Options with { NfsPort = port }, nodeCount: 1, witness: false, _stop.Token),
            Throws.TypeOf<StartException>().With.Message.Contains($"{port}"));
        Assert.That(Logged("Starting")[^1], Is.EqualTo("check client ports"));
        Assert.That(Logged("Stopping"), Is.EqualTo(Logged("Starting").SkipLast(1).Reverse()));
        Assert.That(await _systemd.ReceiveReadyAsync(), Does.StartWith("STOPPING=1"));
    }

    private async Task StopAsync(Task<int> running, string[] order)
    {
        await _stop.CancelAsync();
        Assert.That(await running, Is.EqualTo(ExitCode.Success));
        Assert.That(Logged("Starting"), Is.EqualTo(order));
        Assert.That(Logged("Stopping"), Is.EqualTo(Enumerable.Reverse(order)));
    }

    private List<string> Logged(string verb) =>
    [
        .. Directory.GetFiles(Path.Combine(_directory, "logs")).Order().SelectMany(File.ReadLines)
            .Select(line => line.Split($" {verb} part: ")).Where(halves => halves.Length == 2).Select(halves => halves[1]),
    ];
}
