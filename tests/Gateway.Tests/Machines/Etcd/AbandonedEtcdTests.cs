using Gateway.Machines.Etcd;

namespace Gateway.Tests.Machines.Etcd;

public sealed class AbandonedEtcdTests
{
    [Test]
    public async Task The_machines_that_the_last_one_has_given_up_stop_when_it_reaches_them()
    {
        await using var machines = await EtcdMachines.ThreeAsync();
        await machines.StopAsync("c");
        var site = machines.Site("c");
        site.Directory.WriteIdentity(site.Identity);

        await using var watch = AbandonedEtcd.Watch(site.Directory.DataDirectory, site.Loops);
        await machines.UntilAsync(() => Task.FromResult(machines["a"].Failure.IsCompleted || machines["b"].Failure.IsCompleted));

        // The first that yields ends the majority, also after a restart.
        var first = machines["a"].Failure.IsCompleted ? "a" : "b";
        Assert.That((await machines[first].Failure).Message, Does.Contain("recovered on another machine"));
        Assert.That(machines.Site(first).Files.HasData, Is.False);
    }
}
