using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Etcd;

public sealed class AbandonedEtcdTests
{
    [Test]
    public async Task The_machines_that_the_last_one_has_given_up_stop_when_it_reaches_them()
    {
        await using var machines = await EtcdMachines.ThreeAsync();
        await machines.StopAsync("c");
        var site = machines.Site("c");
        site.Directory.WriteIdentity(site.Identity);

        await using var watch = AbandonedEtcd.Watch(site.Directory.DataDirectory, NoMember(site), site.Loops);
        await machines.UntilAsync(() => Task.FromResult(machines["a"].Failure.IsCompleted || machines["b"].Failure.IsCompleted));

        // The first that yields ends the majority, also after a restart.
        var first = machines["a"].Failure.IsCompleted ? "a" : "b";
        Assert.That((await machines[first].Failure).Message, Does.Contain("recovered on another machine").And.Contain("nasgate recover --from"));
        var files = machines.Site(first).Files;
        Assert.That(files.HasData, Is.False);
        Assert.That(EtcdFiles.DatabaseIn(files.ListAside()[0]), Does.Exist);

        // The way back: it finds an etcd that any of them founds.
        Assert.That(files.ReadMemory()!.Machines.Select(machine => machine.Name), Is.EquivalentTo(["a", "b", "c"]));
    }

    [TestCase(true, "is a copy")]
    [TestCase(false, "gone on without")]
    public async Task A_cluster_that_was_spared_once_is_spared_for_good(bool isMember, string outcome)
    {
        await using var machines = new EtcdMachines();
        await machines.FoundAsync("a");
        var site = machines.Site("c");
        site.Directory.WriteIdentity(site.Identity);
        if (isMember)
        {
            await new MachineRecords(machines["a"].Plane).TryAddAsync(site.Identity.Own, default);
            await machines.PutAsync("a", MachinePresence.Prefix + "c", "{}");
        }

        await using (new AbandonedEtcd(site, DateTimeOffset.MaxValue, TimeSpan.Zero, NullLogger.Instance))
            Assert.That(await UntilEndedAsync(machines, site), Does.Contain(outcome));

        await using var next = AbandonedEtcd.Watch(site.Directory.DataDirectory, NoMember(site), site.Loops);
        Assert.That(next, Is.Null);
        using var surveyor = new EtcdSurveyor(site);
        Assert.That((await EtcdNotes.ReadAsync(surveyor.At(machines.Site("a").ClientUrl).ValuesOf(EtcdSite.NotesId), default)).Successor, Is.Null);
    }

    [TestCase("c", false)]
    [TestCase("another", true)]
    public async Task A_machine_that_has_its_old_key_back_does_not_watch(string key, bool watches)
    {
        await using var machines = new EtcdMachines();
        var site = machines.Site("c");
        site.Directory.WriteIdentity(site.Identity);
        var current = NoMember(site);
        current.WriteIdentity(site.Identity with { Own = site.Identity.Own with { Key = key } });

        await using var watch = AbandonedEtcd.Watch(site.Directory.DataDirectory, current, site.Loops);
        Assert.That(watch is not null, Is.EqualTo(watches));
    }

    private static MachineDirectory NoMember(EtcdSite site) => new(site.Directory.DataDirectory + "-now");

    private static async Task<string> UntilEndedAsync(EtcdMachines machines, EtcdSite site)
    {
        var file = Path.Combine(site.Directory.DataDirectory, "watch-ended");
        await machines.UntilAsync(() => Task.FromResult(File.Exists(file)));
        return await File.ReadAllTextAsync(file);
    }
}
