using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Joining;
using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Reports;
using Gateway.Replication.Control;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Trays;
using Gateway.Tests.Cluster.Machines.Members;
using Gateway.Tests.Identity.Users;

namespace Gateway.Tests.Cluster.Machines.Joining;

/// <summary>The machine <c>c</c> is installed again.</summary>
public sealed class OldDiskRuleTests
{
    private const string Temporary = "this is usually temporary";

    [TestCase("a b c!", "a b c")]
    [TestCase("a w c!", "a w c")]
    [TestCase("a2 c!", "n1 n2 c")]
    [TestCase("a b c! d e!", "a b c d e")]
    public void A_majority_does_without_the_old_disk(string machines, string members) =>
        Assert.That(FindNeed(new SketchedCluster(machines, members, "a").Survey()), Is.Null);

    [TestCase("failed", "has no majority without the old disk of c", false)]
    [TestCase("limbo", "has no majority without the old disk of c", false)]
    [TestCase("down", "has no majority without the old disk of c", false)]
    [TestCase("silent", Temporary, true)]
    public void A_running_machine_counts_only_if_its_node_votes(string state, string message, bool isTemporary)
    {
        var survey = WithNode(new SketchedCluster("a b c!", "a b c", "a").Survey(), "b", node => node with { State = state });
        AssertNeed(survey, message, isTemporary);
        AssertNeed(WithNode(survey, "c", node => node with { State = "up" }), message, isTemporary);
    }

    [Test]
    public void Without_an_owner_nothing_is_known()
    {
        AssertNeed(new SketchedCluster("a b c!", "a b c", "a") { Role = "standby" }.Survey(), Temporary, isTemporary: true);
        AssertNeed(new SketchedCluster("a b! c!", "a b c", "a") { Role = "standby" }.Survey(), "has no majority", isTemporary: false);
    }

    [Test]
    public void A_spread_volume_must_be_readable_without_the_old_disk()
    {
        Assert.That(FindNeed(Spread("a b c!", "a b c", survives: 0)), Is.Null);
        Assert.That(FindNeed(Spread("a b c! d e", "a b d", survives: 0)), Is.Null);

        var unreadable = Spread("a b c! d e!", "a b d", survives: -1);
        AssertNeed(unreadable, "some content of volume files cannot be read without the old disk of c", isTemporary: false);
        AssertNeed(WithNode(unreadable, "b", node => node with { OwedSlices = 1 }), "node b still lacks content", isTemporary: true);
        Assert.That(FindNeed(unreadable)!.Message, Does.Contain("--accept-loss"));
    }

    [Test]
    public void An_administrator_can_give_up_the_content_of_the_old_disk_but_not_its_vote()
    {
        var unreadable = Spread("a b c! d e!", "a b d", survives: -1);
        var (behind, former) = (WithNode(unreadable, "b", node => node with { OwedSlices = 1 }), unreadable.View.Find("c")!);
        Assert.That(FindNeed(behind)!.Message, Does.Contain("--accept-loss"));
        Assert.That(OldDiskRule.FindNeed(unreadable, former, acceptsLoss: true), Is.Null);
        Assert.That(OldDiskRule.FindNeed(behind, former, acceptsLoss: true), Is.Null);
        Assert.That(OldDiskRule.FindNeed(Spread("a b c! d e!", "a c e", survives: -1), former, acceptsLoss: true)?.Message, Does.Contain("has no majority"));
    }

    [Test]
    public void A_count_that_is_old_or_includes_the_old_disk_proves_nothing()
    {
        AssertNeed(Spread("a b c!", "a b c", survives: 1, isCurrent: false), Temporary, isTemporary: true);
        AssertNeed(Spread("a b c", "a b c!", survives: 0), Temporary, isTemporary: true);
    }

    [Test]
    public async Task A_join_waits_for_the_report_of_a_new_owner()
    {
        using var directory = new ControlDirectory();
        var survey = new SketchedCluster("a b c!", "a b c", "a").Survey();
        foreach (var machine in survey.View.Machines) await new MachineRecords(directory.Control).TryAddAsync(machine, default);
        foreach (var name in survey.View.Online) await directory.Control.CompareAndSetAsync(MachinePresence.Prefix + name, 0, "{}", default);
        await new VolumeRecords(directory.Control).CompareAndSetAsync("files", 0, survey.View.Volumes["files"], default);

        var asked = 0;
        await new Reinstallation(directory.Control).RequireDispensableAsync(
            survey.View.Find("c")!, false, _ => Task.FromResult(++asked == 1 ? [] : survey.Reports), TimeSpan.FromMinutes(2), TimeProvider.System, default);
        Assert.That(asked, Is.EqualTo(2));
    }

    private static OldDiskNeed? FindNeed(MachineSurvey survey) => OldDiskRule.FindNeed(survey, survey.View.Find("c")!);

    private static void AssertNeed(MachineSurvey survey, string message, bool isTemporary)
    {
        Assert.That(FindNeed(survey)?.Message, Does.Contain(message));
        Assert.That(FindNeed(survey)!.IsTemporary, Is.EqualTo(isTemporary));
    }

    private static MachineSurvey WithNode(MachineSurvey survey, string id, Func<NodeReport, NodeReport> change) =>
        survey with { Reports = [survey.Reports[0] with { Nodes = [.. survey.Reports[0].Nodes.Select(node => node.Id == id ? change(node) : node)] }] };

    private static MachineSurvey Spread(string machines, string voters, int survives, bool isCurrent = true)
    {
        var layout = new VolumeLayout
        {
            Protection = Protection.Copies(2),
            Voters = 3,
            Nodes = [.. Sketch.View(machines).Machines.Select(machine => new StorageNode(machine.Name, machine.Name))],
        };
        var survey = new SketchedCluster(machines, voters, "a") { Volume = Sketch.Volume(voters) with { Layout = layout } }.Survey();
        var status = new LayoutStatus
        {
            Layout = layout,
            IsCurrent = isCurrent,
            Survives = survives,
            Nodes = [.. layout.Nodes.Select(node => new StorageStanding(new(node, Presence.Up), true, 1, IsLacking: !survey.View.Online.Contains(node.Name)))],
        };
        return survey with { Reports = [survey.Reports[0] with { Layout = LayoutReport.Of(status) }] };
    }
}
