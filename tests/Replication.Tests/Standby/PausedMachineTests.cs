using Gateway.Replication.Store;
using Gateway.Replication.Tests.Owner;

namespace Gateway.Replication.Tests.Standby;

/// <summary>The owner runs in a virtual machine that is paused. Its clock does not include the pause.</summary>
public sealed class PausedMachineTests
{
    /// <summary>
    /// With the owner lease, old data is returned until the lease ends by the clock that stood still. failover.md
    /// describes this.
    /// </summary>
    [TestCase(false, StoreOutcome.Ok)]
    [TestCase(true, StoreOutcome.Unavailable)]
    public async Task What_it_reads_then_is_old_and_answered_by_the_lease_alone(bool readsByMajority, StoreOutcome expected)
    {
        await using var cluster = new TestCluster();
        await cluster.StartNodesAsync();
        await using var owner = new TestGateway("gw1", cluster, cluster.Control, cluster.DirectoryOf("gw1"), readsByMajority);
        owner.Start();
        await TestCluster.UntilAsync(() => owner.Serves, "the first gateway serves");
        await using var standby = new TestGateway("gw2", cluster, cluster.Control, cluster.DirectoryOf("gw2"), readsByMajority);
        standby.Start();
        var paused = owner.Server.Serving!.Store;
        await TestCluster.PutAsync(paused, "key", [1]);
        Assert.That(await paused.ConfirmReadAsync(), Is.EqualTo(StoreOutcome.Ok));
        await TestCluster.UntilAsync(() => standby.StandsBy, "the second one stands by");

        owner.PauseMachine();
        await TestCluster.UntilAsync(() => standby.Serves, "the second gateway serves");
        await TestCluster.PutAsync(standby.Server.Serving!.Store, "key", [2]);

        owner.ResumeMachine();
        Assert.That(TestCluster.Get(paused, "key"), Is.EqualTo(new byte[] { 1 }));
        var read = paused.ConfirmReadAsync().AsTask();
        var look = paused.ExecuteAsync(new Look()).AsTask();
        if (expected != StoreOutcome.Ok) owner.MendNodes();
        Assert.That(await Task.WhenAll(read, look), Has.All.EqualTo(expected));
    }

    private sealed class Look : Mutation
    {
        public override void Execute(MutationContext context) => context.TryGet("key"u8, out _);
    }
}
