using Gateway.Cluster.Alerts;
using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Members;
using Gateway.Tests.Cluster.Machines.Members;

namespace Gateway.Tests.Cluster.Alerts;

public sealed class DiskAlertsTests
{
    [Test]
    public void A_failed_disk_of_another_machine_has_one_advice([Values] bool isDamage, [Values] bool hasFailed)
    {
        var view = MachineView.Empty with
        {
            Machines = [Sketch.Machine("b") with { Nodes = [new MachineNode("b", 0), new MachineNode("b-2", 1) { Disk = "/hdd" }] }],
            FailedDisks = new Dictionary<string, IReadOnlyList<FailedDisk>> { ["b"] = hasFailed ? [new("/hdd", FailedDisk.Failed, "fails", IsAdded: true)] : [] },
        };
        var alert = (isDamage ? AlertRule.Damage : AlertRule.NodeAway).Raise("files/b-2", "Node b-2", "Replace the machine.");

        var restated = DiskAlerts.Restate(alert, view, [], []);

        Assert.That(restated.Summary, Is.EqualTo(hasFailed ? "Node b-2 (disk /hdd of b)" : alert.Summary));
        Assert.That(restated.Advice, Is.EqualTo(hasFailed ? DiskAlerts.Find(view, "a", []).Single().Advice : alert.Advice));
    }
}
