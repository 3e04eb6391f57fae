using System.Net;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Machines.Twins;
using Gateway.EtcdServer;
using Gateway.Replication;
using Gateway.Replication.Control.Etcd;
using Gateway.Tests.Nfs.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Members;

public sealed class MachinePresenceTests
{
    private static readonly TimeProvider Time = BootTimeProvider.Instance;

    // Loopback has no broadcasts.
    [Test]
    public async Task Twins_that_share_only_the_control_plane_find_each_other_there()
    {
        await using var etcd = await EtcdCluster.StartAsync();
        using var control = new EtcdControlPlane(new EtcdOptions { Endpoints = etcd.Addresses }, Guid.CreateVersion7(), Time, NullLogger.Instance);
        await using var early = await StartAsync(new MachineRun(1, 1000));
        await using var late = await StartAsync(new MachineRun(3, 2000));
        await using var first = new MachinePresence(control, "b", early, Time);
        await using var second = new MachinePresence(control, "b", late, Time);

        await Eventually.HoldsAsync(() => late.Rule.Yielded.IsCompleted);
        await Eventually.HoldsAsync(async () => MachinePresence.ReadTwins(await control.ListAsync(MachinePresence.Prefix, default)).ContainsKey("b"));
        Assert.That(early.Rule.State, Is.EqualTo(RunState.Running));
    }

    private static async Task<TwinWatch> StartAsync(MachineRun run)
    {
        var watch = new TwinWatch(new TwinRule(run, isHeld: false, Time), IPAddress.Loopback, [1], new BackgroundLoops(Time), NullLogger.Instance);
        Assert.That(await watch.SearchAsync(default));
        return watch;
    }
}
