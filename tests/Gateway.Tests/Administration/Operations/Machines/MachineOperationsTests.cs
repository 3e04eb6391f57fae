using Gateway.Administration.Operations.Machines;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Gateway.Tests.Cluster.Machines.Members;
using Gateway.Tests.Hosting;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Administration.Operations.Machines;

/// <summary>Three machines that vote in etcd and have no volume.</summary>
public sealed class MachineOperationsTests
{
    private static readonly EtcdReport Healthy = new(true, [.. Sketch.Words("a b c").Select(name => new EtcdPlace(name, EtcdRole.Voter, false, true))]);

    private ControlDirectory _directory = null!;

    private MachineRecords Records => new(_directory.Control);

    [SetUp]
    public async Task SetUp()
    {
        _directory = new ControlDirectory();
        foreach (var machine in Sketch.View("a1 b c", Sketch.Volume("n1 b c")).Machines) await Records.TryAddAsync(machine, default);
    }

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [Test]
    public async Task Maintenance_is_not_refused_for_the_election_that_it_causes()
    {
        await BeginMaintenanceAsync("c", async _ => await ListRestingAsync() == "" ? Healthy : Healthy with { HasQuorum = false, Places = [] });
        Assert.That(await ListRestingAsync(), Is.EqualTo("c"));
    }

    [Test]
    public async Task Maintenance_is_taken_back_if_that_of_another_machine_began_meanwhile()
    {
        Assert.That(
            () => BeginMaintenanceAsync("c", async cancellation =>
            {
                await Records.ChangeAsync("b", machine => machine with { Maintenance = true }, cancellation);
                return Healthy;
            }),
            Throws.TypeOf<OperationException>().With.Message.Contains("etcd would have no majority"));
        Assert.That(await ListRestingAsync(), Is.EqualTo("b"));
    }

    private async Task<string> ListRestingAsync() =>
        string.Join(' ', (await Records.ListAsync(default)).Where(machine => machine.Maintenance).Select(machine => machine.Name));

    private async Task BeginMaintenanceAsync(string name, Func<CancellationToken, Task<EtcdReport>> askEtcd)
    {
        await using var machines = new KnownMachines(_directory.Control, new BackgroundLoops(TimeProvider.System), NullLogger.Instance)
        {
            Etcd = new EtcdSource(() => Healthy, askEtcd),
        };
        var reports = new GatewayReports([], Sketch.Words("a b c").ToDictionary(gateway => gateway, _ => SketchedCluster.StatusOf([])));
        await new MachineOperations(_directory.Control, machines, LocalGateway.Options(), TimeProvider.System)
            .BeginMaintenanceAsync(name, () => Task.FromResult(reports), default);
    }
}
