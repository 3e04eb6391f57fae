using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Network.Sockets;
using Gateway.Replication.Control;
using Gateway.Replication.Quorum;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Trays;
using Gateway.Tests.Identity.Users;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>The steps that cannot be undone: a record is deleted only when the present state allows it.</summary>
public sealed class MachineRemovalTests
{
    private ControlDirectory _directory = null!;

    private IControlPlane Control => _directory.Control;

    [SetUp]
    public void SetUp() => _directory = new ControlDirectory();

    [TearDown]
    public void TearDown() => _directory.Dispose();

    [TestCase("n1 b", "a", "a b", true, true)]
    [TestCase("n1 b c", "a", "a b", true, false)]
    [TestCase("n1 b", "c", "a b", true, false)]
    [TestCase("n1 b", "a", "a b c", true, false)]
    [TestCase("n1 b", "a", "a b", false, false)]
    public async Task A_machine_goes_when_nothing_depends_on_it(string members, string owner, string voters, bool hasQuorum, bool goes)
    {
        await WriteAsync("a1 b c-", Sketch.Volume(members) with { Declined = ["c", "d"] });
        var etcd = new EtcdReport(hasQuorum, [.. Sketch.Words(voters).Select(name => new EtcdPlace(name, EtcdRole.Voter, false, true))]);
        var time = new ManualTime();
        var removal = new MachineRemoval(Control, EtcdSource.Of(() => etcd), time, NullLogger.Instance);
        var known = Sketch.View("a1 b c-", Sketch.Volume("n1 b"));
        await removal.FinishAsync(known, [owner], default);
        Assert.That(await KeysAsync(MachineRecord.Prefix), Is.EqualTo("a b c"));

        time.Advance(TimeSpan.FromSeconds(2));
        await removal.FinishAsync(known, [owner], default);
        Assert.That(await KeysAsync(MachineRecord.Prefix), Is.EqualTo(goes ? "a b" : "a b c"));
        Assert.That(await KeysAsync(NodeRecord.Prefix), Is.EqualTo(goes ? "b n1" : "b c n1"));
        Assert.That((await MachineView.ReadAsync(Control, default)).Volumes["files"].Declined, Has.Count.EqualTo(goes ? 1 : 2));
    }

    [TestCase("n1 b", 3, true)]
    [TestCase("n1 b c", 3, false, Description = "It still votes.")]
    [TestCase("n1 b", 2, false, Description = "Its shards can be rebuilt first.")]
    public async Task A_dead_machine_does_not_wait_for_a_rebuild_that_has_no_node(string members, int copies, bool goes)
    {
        StorageNode[] nodes = [new("n1", "a"), new("b", "b"), new("c", "c") { State = StorageState.Lost }];
        var volume = Sketch.Volume(members).WithLayout(new VolumeLayout { Protection = Protection.Copies(copies), Voters = 3, Nodes = nodes });
        await WriteAsync("a1 b c-!", volume);
        var time = new ManualTime();
        var removal = new MachineRemoval(Control, EtcdSource.Of(() => new EtcdReport(true, [])), time, NullLogger.Instance);
        for (var round = 0; round < 2; round++, time.Advance(TimeSpan.FromSeconds(2))) await removal.FinishAsync(Sketch.View("a1 b c-!", volume), ["a"], default);
        Assert.That(await KeysAsync(MachineRecord.Prefix), Is.EqualTo(goes ? "a b" : "a b c"));
    }

    [Test]
    public async Task A_surplus_node_is_dropped_by_the_present_records_and_not_by_an_old_view()
    {
        await WriteAsync("a3 b c", Sketch.Volume("n1 n2 b"));
        await new VolumePlacement(Control, NullLogger.Instance).DropSurplusAsync("a", Sketch.View("a3 b c", Sketch.Volume("n1 b c")), default);
        Assert.That((await new MachineRecords(Control).FindAsync("a", default))!.Nodes.Select(node => node.Name), Is.EqualTo(new[] { "n1", "n2" }));
        Assert.That(await KeysAsync(NodeRecord.Prefix), Is.EqualTo("b c n1 n2"));
    }

    private async Task WriteAsync(string machines, VolumeRecord volume)
    {
        await new VolumeRecords(Control).CompareAndSetAsync("files", 0, volume, default);
        foreach (var machine in Sketch.View(machines).Machines)
        {
            await new MachineRecords(Control).TryAddAsync(machine, default);
            foreach (var node in machine.Nodes)
                await new NodeRegistry(Control, NullLogger.Instance).RegisterAsync(node.Name, new HostPort("127.0.0.1", 1), null, default);
        }
    }

    private async Task<string> KeysAsync(string prefix) =>
        string.Join(' ', (await Control.ListAsync(prefix, default)).Values.Keys.Select(key => key[prefix.Length..]));
}
