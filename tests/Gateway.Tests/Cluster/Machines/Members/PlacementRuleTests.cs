using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Members;
using Gateway.Replication.Quorum;

namespace Gateway.Tests.Cluster.Machines.Members;

/// <summary>The notation is that of <see cref="Sketch"/>.</summary>
public sealed class PlacementRuleTests
{
    [TestCase("a3 b", "n1 n2 n3", "n1 b n2")]
    [TestCase("a2 b c", "n1 n2 b", "n1 b c")]
    [TestCase("a3 b c d", "n1 n2 n3", "n1 b c")]
    [TestCase("a3 b", "n1! n2 n3", "n2 b n3")]
    [TestCase("a2 b w", "n1 n2 b", "n1 b w")]
    [TestCase("a3 w", "n1 n2 n3", "n1 n2 w")]
    [TestCase("a2 b w", "n1 n2 w", "n1 b w")]
    [TestCase("a3 b c w", "n1 n2 n3", "n1 b c")]
    [TestCase("a3 w1 w2", "n1 n2 n3", "n1 n2 w1")]
    [TestCase("a3 b", "n1 n2 n3*", "n1 b n2")]
    [TestCase("a3 w", "n1 n2 n3*", "n1 n2 w")]
    [TestCase("a5 b", "n1 n2 n3 n4 n5", "n1 b n2")]
    [TestCase("a1 b", "n1", "n1 b")]
    [TestCase("a1 b w", "n1", "n1 b w")]
    [TestCase("a1 b c", "n1 b", "n1 b c")]
    public void A_volume_spreads_to_machines_that_join(string machines, string members, string after) =>
        Assert.That(Next(machines, members), Is.EqualTo($"Change: {after}"));

    [TestCase("a1 b c- d", "n1 b c", "n1 b d")]
    [TestCase("a1 b c-! d", "n1 b c", "n1 b d")]
    [TestCase("a1 b d", "n1 b c", "n1 b d")]
    [TestCase("a1 b c- w", "n1 b c", "n1 b w")]
    [TestCase("a1 b c-", "n1 b c", "n1 b")]
    [TestCase("a1 b c-! d!", "n1 b c", "n1 b")]
    [TestCase("a1 b! c- d", "n1 b c", "n1 b d")]
    [TestCase("a1 b-! w", "n1 b w", "n1")]
    [TestCase("a1 b- d w", "n1 b w", "n1 d w")]
    [TestCase("a1 b d w-", "n1 b w", "n1 b d")]
    [TestCase("a2- b", "n1 n2 b", "b")]
    [TestCase("a2 b-!", "n1 n2 b", "n1 n2")]
    [TestCase("a1 b c d e- f", "n1 b c d e", "n1 b c d f")]
    public void A_volume_leaves_machines_that_are_removed(string machines, string members, string after) =>
        Assert.That(Next(machines, members), Is.EqualTo($"Change: {after}"));

    [TestCase("", "n1 n2 n3")]
    [TestCase("a3", "n1 n2 n3")]
    [TestCase("a5", "n1 n2 n3 n4 n5")]
    [TestCase("a3 b+", "n1 n2 n3")]
    [TestCase("a3 b!", "n1 n2 n3")]
    [TestCase("a3 b~", "n1 n2 n3")]
    [TestCase("a1 w", "n1")]
    [TestCase("a2 w1 w2", "n1 n2 w1")]
    [TestCase("a1 b c d", "n1 b c")]
    [TestCase("a1 b c! d", "n1 b c")]
    [TestCase("a1 b d w", "n1 b w")]
    [TestCase("a1 b c d", "n1 b c d")]
    [TestCase("a2 b c", "n1 n2 b c")]
    public void Nothing_changes(string machines, string members) => Assert.That(Next(machines, members), Is.EqualTo($"None: {members}"));

    [TestCase("a2 b! c", "n1 n2 b", "machine b is offline")]
    [TestCase("a1 b! c-", "n1 b c", "machine b is offline")]
    [TestCase("a1 b! c- w", "n1 b c", "machine b is offline")]
    [TestCase("a1 b c- d!", "n1 b c", "machine d, which is to take a copy, is offline")]
    [TestCase("a1 b c- d~", "n1 b c", "machine d, which is to take a copy, is in maintenance")]
    [TestCase("a2- w", "n1 n2 w", "no other machine can store its files")]
    public void A_change_waits(string machines, string members, string reason) =>
        Assert.That(Next(machines, members), Is.EqualTo($"Wait: {reason}"));

    [TestCase("a3 b", "n1 n2 n3", "n1 n2 b", "None: n1 n2 b")]
    [TestCase("a3 b c", "n1 n2 n3", "n1 n2 b", "None: n1 n2 b")]
    [TestCase("a3 b", "n1 n2 n3", "n1 n2 b!", "None: n1 n2 b")]
    [TestCase("a3 b!", "n1 n2 n3", "n1 n2 b", "Cancel: machine b is offline")]
    [TestCase("a3 b-", "n1 n2 n3", "n1 n2 b", "Cancel: machine b is being removed")]
    [TestCase("a3", "n1 n2 n3", "n1 n2 b", "Cancel: machine b is being removed")]
    [TestCase("a1 b", "n1", "n1 b!", "Cancel: machine b is offline")]
    [TestCase("a1 b! c-", "n1 b c", "n1 b", "Cancel: machine b is offline")]
    [TestCase("a1 b! c-! d", "n1 b c", "n1 b d", "None: n1 b d")]
    public void A_change_in_progress_is_cancelled_only_if_it_cannot_succeed(string machines, string members, string target, string step)
    {
        var volume = Sketch.Volume(members).ChangingTo(Sketch.Members(target)) with { IsAutomatic = true };
        Assert.That(Next(Sketch.View(machines), volume, target), Is.EqualTo(step));
    }

    [Test]
    public void The_decisions_of_an_administrator_stand()
    {
        var manual = Sketch.Volume("n1 n2 n3") with { WantedMembers = Sketch.Members("n1 n2 b") };
        Assert.That(Next(Sketch.View("a3 b!"), manual), Does.StartWith("Wait"));

        var drained = Sketch.Volume("n1 b") with { Declined = ["c"] };
        Assert.That(Next(Sketch.View("a1 b c"), drained), Is.EqualTo("None: n1 b"));
        Assert.That(Next(Sketch.View("a1 b c d"), drained), Is.EqualTo("Change: n1 b d"));
    }

    [Test]
    public void A_working_node_outside_of_all_machines_stays()
    {
        var step = new PlacementRule(Sketch.View("a1 b"), new HashSet<string> { "n1", "b", "x" }).Next(Sketch.Volume("n1 b x"));
        Assert.That(step.Action, Is.EqualTo(PlacementAction.None));
    }

    [TestCase("a3", "n1 n2 n3")]
    [TestCase("a2 b", "n1 b n2")]
    [TestCase("a3 b c", "n1 b c")]
    [TestCase("a1 b w", "n1 b w")]
    [TestCase("a1 b c w", "n1 b c")]
    [TestCase("a1 b! c d+ e- f~", "n1 c")]
    [TestCase("a1! w", "")]
    public void A_new_volume_gets_nodes_on_different_machines(string machines, string members) =>
        Assert.That(Sketch.Text(MemberChoice.ForNewVolume(Sketch.View(machines))), Is.EqualTo(members));

    [Test]
    public void A_new_volume_prefers_machines_with_few_copies() =>
        Assert.That(Sketch.Text(MemberChoice.ForNewVolume(Sketch.View("a1 b c d", Sketch.Volume("n1 b c")))), Is.EqualTo("d n1 b"));

    [Test]
    public void A_node_is_surplus_only_if_no_volume_uses_or_wants_it()
    {
        var (spread, local) = (Sketch.Volume("n1 b c"), Sketch.Volume("n1 n2 b"));
        Assert.That(Surplus("a3 b c", spread), Is.EqualTo("n2 n3"));
        Assert.That(Surplus("a3 b c", spread, local), Is.EqualTo("n3"));
        Assert.That(Surplus("a3 b c", local.ChangingTo(spread.Members)), Is.EqualTo("n3"));
        Assert.That(Surplus("a3 b c", spread with { WantedMembers = Sketch.Members("n3 b c") }), Is.EqualTo("n2"));
        Assert.That(Surplus("a3 b c", Sketch.Volume("b c")), Is.EqualTo("n2 n3"));
        Assert.That(Surplus("a3 b c"), Is.Empty);
        Assert.That(Surplus("a3 b+", Sketch.Volume("n1")), Is.Empty);
    }

    [Test]
    public void Any_history_of_machines_ends_in_sound_members_on_as_many_machines_as_possible()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var first = random.Next(1, 6);
            var volume = Sketch.Volume(string.Join(' ', Enumerable.Range(1, first).Select(number => $"n{number}")));
            List<string> machines = [$"a{first}"];
            for (var change = 0; change < 12; change++)
            {
                var victim = random.Next(machines.Count);
                var leaves = random.Next(3) == 0 && machines.Where((text, at) => at != victim && text[0] != 'w').Any();
                if (leaves) machines[victim] += "-";
                else machines.Add($"{(random.Next(3) == 0 ? 'w' : 'm')}{change}");

                var view = Sketch.View(string.Join(' ', machines), volume);
                var rule = new PlacementRule(view, Sketch.Up(view));
                volume = volume with { Members = rule.Next(volume).Members };
                Assert.That(rule.Next(volume).Action, Is.EqualTo(PlacementAction.None), $"seed {seed}");
                AssertSound(view, volume, $"seed {seed}: {string.Join(' ', machines)}: {Sketch.Text(volume.Members)}");
                if (leaves) machines.RemoveAt(victim);
            }
        }
    }

    private static void AssertSound(MachineView view, VolumeRecord volume, string where)
    {
        var used = volume.Members.Select(member => view.MachineOf(member.NodeId)!).ToList();
        var staying = view.Machines.Where(machine => machine.State == MachineState.Member).ToLookup(machine => machine.Witness);
        Assert.That(QuorumRule.HasEnoughData(used.Count, volume.Members.Count(member => !member.Witness)), where);
        Assert.That(used.All(machine => machine.State == MachineState.Member), where);
        Assert.That(volume.Members.Select(member => member.Witness), Is.EqualTo(used.Select(machine => machine.Witness)), where);
        if (staying[false].Count() >= 2)
            Assert.That(used.Distinct().Count(), Is.EqualTo(Math.Min(3, staying[false].Count() + staying[true].Count())), where);
    }

    private static string Surplus(string machines, params VolumeRecord[] volumes)
    {
        var view = Sketch.View(machines, volumes);
        return string.Join(' ', view.SurplusOf(view.Machines[0]).Select(node => node.Name));
    }

    private static string Next(string machines, string members) => Next(Sketch.View(machines), Sketch.Volume(members), members);

    private static string Next(MachineView view, VolumeRecord volume, string marked = "")
    {
        var step = new PlacementRule(view, Sketch.Up(view, marked)).Next(volume);
        return $"{step.Action}: {(step.Reason.Length > 0 ? step.Reason : Sketch.Text(step.Members))}";
    }
}
