using Gateway.Admin;
using Gateway.Alerts;
using Gateway.Machines.Members;

namespace Gateway.Tests.Machines.Members;

/// <summary>What the administrator is told. The notation is that of <see cref="Sketch"/>.</summary>
public sealed class MachineListingTests
{
    [TestCase("a3", "n1 n2 n3", "a", "1 machine: its loss stops the drive. Add another: nasgate invite")]
    [TestCase("a3 b+", "n1 n2 n3", "a", "1 machine: its loss stops the drive. Add another: nasgate invite")]
    [TestCase("a2 b", "n1 n2 b", "a", "2 machines: the loss of a stops the drive. Add a third; a small one will do.")]
    [TestCase("a1 b", "n1 b", "a", "2 machines: the loss of a or b stops the drive. Add a third; a small one will do.")]
    [TestCase("a2 w", "n1 n2 w", "a", "2 machines: the loss of a stops the drive. Add a machine that is not a witness.")]
    [TestCase("a2 w1 w2", "n1 n2 w1", "a w1 w2", "3 machines: the loss of a stops the drive. Add a machine that is not a witness.")]
    [TestCase("a1 b c", "n1 b c", "a b c", "3 machines: tolerates 1 failure.")]
    [TestCase("a1 b w", "n1 b w", "a b w", "3 machines: tolerates 1 failure.")]
    [TestCase("a1 b c d!", "n1 b c", "a b c", "4 machines, d offline: tolerates 1 failure.")]
    [TestCase("a1 b c d!", "n1 b c", "a b d", "4 machines, d offline: the loss of a or b stops the drive. Start d again.")]
    [TestCase("a1 b c", "n1 b c", "a", "3 machines: the loss of a stops the drive. etcd does not have three working voters yet.")]
    [TestCase("a2 b c", "n1 n2 b", "a b c", "3 machines: the loss of a stops the drive. Volume files is being copied.")]
    [TestCase("a2 b c~", "n1 n2 b", "a b c", "3 machines: the loss of a stops the drive. Volume files gets a copy on c after its maintenance.")]
    [TestCase("a1 b c!", "n1 b c", "a b c", "3 machines, c offline: the loss of a or b stops the drive. Start c again.")]
    [TestCase("a1 b c", "n1 b c!", "a b c", "3 machines, c offline: the loss of a or b stops the drive. Start c again.")]
    [TestCase("a1 b!", "n1 b", "a", "2 machines, b offline: the drive is stopped. Start b again.")]
    [TestCase("a1 b! c!", "n1 b c", "a b c", "3 machines, b and c offline: etcd has no majority, so no volume can fail over. Start b and c again.")]
    public void The_summary_counts_machines(string machines, string members, string voters, string summary)
    {
        var list = List(new SketchedCluster(machines, members, voters));
        Assert.That((list.Summary, list.Tolerates), Is.EqualTo((summary, summary.Contains("tolerates", StringComparison.Ordinal) ? 1 : 0)));
    }

    [Test]
    public void A_failure_is_tolerated_only_if_a_complete_copy_would_be_left()
    {
        Assert.That(List(new SketchedCluster("a1 b c", "n1 b c", "a b c") { Behind = "b" }).Tolerates, Is.EqualTo(1));
        Assert.That(
            List(new SketchedCluster("a1 b w", "n1 b w", "a b w") { Behind = "b" }).Summary,
            Is.EqualTo("3 machines: the loss of a stops the drive. Volume files is being copied."));
    }

    [Test]
    public void Nothing_is_promised_without_the_word_of_the_owner()
    {
        var list = List(new SketchedCluster("a1 b c", "n1 b c", "a b c") { Role = "standby" });
        Assert.That((list.Tolerates, list.Summary), Is.EqualTo((0, "3 machines: the state of volume files is unknown, because no owner reports it.")));
    }

    [Test]
    public void A_manual_choice_of_nodes_is_named_as_the_cause() => Assert.That(
        List(new SketchedCluster("a1 b c", "n1 b", "a b c") { Volume = Sketch.Volume("n1 b") with { Declined = ["c"] } }).Summary,
        Does.Contain("were set manually"));

    [Test]
    public void The_list_follows_a_removal()
    {
        var volume = Sketch.Volume("n1 b c").ChangingTo(Sketch.Members("n1 b d")) with { IsAutomatic = true };
        var list = List(new SketchedCluster("a1 b c- d e+!", "n1 b c", "a b c") { Volume = volume });
        Assert.That(
            list.Machines.Select(one => $"{one.Name} {one.State} {one.IsUp} {one.Etcd} {one.Serves.Count} {one.Copies.SingleOrDefault()?.State}"),
            Is.EqualTo(new[]
            {
                "a member True leader 1 caughtUp", "b member True voter 0 caughtUp", "c leaving True voter 0 leaving",
                "d member True client 0 copying", "e joining False client 0 ",
            }));
        Assert.That(list.Machines[2].Waits, Is.EqualTo("volume files is moving to n1, b, d"));
        Assert.That(List(new SketchedCluster("a1 b c-", "n1 b", "a b c")).Machines[2].Waits, Does.Contain("is leaving etcd"));
    }

    [Test]
    public void An_offline_machine_has_one_alert()
    {
        var survey = new SketchedCluster("a1 b c!", "n1 b c", "a b c").Survey();
        var found = new StatusAlerts().Find(survey.Reports[0], default).Append(AlertRule.Unreachable.Raise("c", "Gateway c is offline", ""));
        Assert.That(
            MachineAlerts.Restate(found, survey).Select(alert => $"{alert.Id}: {alert.Summary}. {alert.Advice}"),
            Is.EqualTo(new[]
            {
                "Unreachable:c: Machine c is offline. The cluster cannot tolerate another failure. Start c, or remove it: nasgate machine remove c",
            }));
    }

    [Test]
    public void A_node_that_is_down_on_a_running_machine_keeps_its_alert()
    {
        var survey = new SketchedCluster("a1 b c", "n1 b c!", "a b c").Survey();
        var alert = MachineAlerts.Restate(new StatusAlerts().Find(survey.Reports[0], default), survey).Single();
        Assert.That(alert.Id, Is.EqualTo("NodeAway:files/c"));
        Assert.That(alert.Advice, Does.EndWith("Check machine c, or remove it: nasgate machine remove c"));
    }

    private static MachineList List(SketchedCluster cluster) => new MachineListing(cluster.Survey()).List("a");
}
