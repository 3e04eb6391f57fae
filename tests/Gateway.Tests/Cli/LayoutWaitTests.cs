using Gateway.Cli.Deployment;
using Gateway.Cluster.Reports;

namespace Gateway.Tests.Cli;

public sealed class LayoutWaitTests
{
    [TestCase("rebuild", false)]
    [TestCase("drain", false)]
    [TestCase("protect", false)]
    [TestCase("code", true)]
    [TestCase("balance", true)]
    public void A_node_that_leaves_waits_only_for_the_protection_of_the_content(string reason, bool isOver) =>
        Assert.That(new LayoutWait(includesCoding: false).IsOver(Layout(reason, left: 100)), Is.EqualTo(isOver));

    [Test]
    public void Coding_is_awaited_for_what_was_due_although_clients_write_and_delete()
    {
        var wait = new LayoutWait(includesCoding: true);
        LayoutReport[] reports =
        [
            Layout(null) with { IsCurrent = false },
            Layout("protect", left: 10, coded: 500),
            Layout("code", left: 100, coded: 500),
            Layout("code", left: 110, coded: 560),
            Layout("code", left: 120, coded: 400),
            Layout("code", left: 130, coded: 439),
            Layout("code", left: 140, coded: 440),
        ];
        Assert.That(reports.Select(wait.IsOver).ToList(), Is.EqualTo(new[] { false, false, false, false, false, false, true }));
    }

    [Test]
    public void The_wait_ends_when_the_content_that_was_due_is_deleted()
    {
        var wait = new LayoutWait(includesCoding: true);
        Assert.That((wait.IsOver(Layout("code", left: 100)), wait.IsOver(Layout(null))), Is.EqualTo((false, true)));
    }

    [Test]
    public void A_vote_that_no_node_can_take_is_named_while_content_is_coded()
    {
        var layout = Layout("code", left: 100) with { Nodes = [Node("n1"), Node("n2"), Node("n3") with { State = "lost" }] };
        var wait = new LayoutWait(includesCoding: false);
        Assert.That((wait.IsOver(layout), wait.FindObstacle(layout)), Is.EqualTo((false, "no node can take the vote of n3: add one")));
    }

    private static StorageReport Node(string name) => new(name, name, 1, "active", Votes: true, Trays: 1, 0, 0);

    private static LayoutReport Layout(string? reason, long left = 0, long coded = 0) => new()
    {
        Protection = "2+1",
        ColdAfterSeconds = 1,
        Voters = 3,
        IsCurrent = true,
        CopiedBytes = left,
        CodedBytes = coded,
        DiskBytes = 0,
        Domain = "host",
        Survives = 1,
        JournalSurvives = 1,
        Work = reason is null ? null : new LayoutWorkReport(reason, left, left, 1, null, ""),
        Warnings = [],
        Nodes = [Node("n1"), Node("n2"), Node("n3")],
    };
}
