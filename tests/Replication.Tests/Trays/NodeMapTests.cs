using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

public sealed class NodeMapTests
{
    [TestCase("a b c", 1.0)]
    [TestCase("a b c d e f", 2.0)]
    [TestCase("a b c d:draining", 1.0)]
    [TestCase("a b c:full", 0.0)]
    [TestCase("a b c:gone", 1.0)]
    [TestCase("a1 a2 a3 a4 a5 b", 1.0)]
    [TestCase("a1 a2 a3 a4 a5 a6", 2.0)]
    public void What_fits_needs_three_nodes_and_two_hosts(string nodes, double times) => Assert.That(Maps.Of(nodes).Fits(Protection.Copies(3)), Is.EqualTo(times * Maps.FreeBytes));

    [TestCase("a b c", 1000, 0)]
    [TestCase("a b c:full", 1000, 30, Description = "c has a copy of all content")]
    [TestCase("a:full b c:full", 1000, 30, Description = "a is not enough")]
    [TestCase("a:full b c:full d", 1000, 10, Description = "a is enough")]
    [TestCase("a b c:full", 500, 60, Description = "c has half of all content")]
    [TestCase("a b c:full", 0, 1030, Description = "c has nothing to free")]
    public void What_must_be_freed_depends_on_the_nodes_that_are_needed(string nodes, int usedBytes, int lacking)
    {
        var facts = Maps.Of(nodes).Nodes.Select(node => node with { UsedBytes = usedBytes, LackingBytes = node.FreeBytes > 0 ? 0 : 10 * (node.Name[0] - 'a' + 1) });
        Assert.That(new NodeMap([.. facts]).FindLacking(Protection.Copies(3), contentBytes: 1000), Is.EqualTo(lacking));
    }

    [TestCase("a b c", 1, 2)]
    [TestCase("a1 a2 b", 1, 1)]
    [TestCase("a1 a2 b1 b2 c1 c2", 4, 1)]
    [TestCase("a b c d", 4, 0)]
    [TestCase("a b c", 4, -1)]
    public void The_largest_hosts_are_assumed_to_fail_first(string nodes, int needed, int survives) => Assert.That(Maps.Of(nodes).Survives(nodes.Split(' '), needed), Is.EqualTo(survives));

    [Test]
    public void The_nodes_of_one_host_fail_by_disk()
    {
        var nodes = Maps.Of("a1 a2 a3").Nodes;
        Assert.That(new NodeMap([.. nodes.Select(node => node with { Disk = Guid.AllBitsSet })]).Domain, Is.EqualTo(FailureDomain.Node));
        var map = new NodeMap([.. nodes.Select((node, at) => node with { Disk = new Guid(1 + at / 2, 0, 0, new byte[8]) })]);
        Assert.That((map.Domain, map.Survives(["a1", "a2", "a3"], 1)), Is.EqualTo((FailureDomain.Disk, 1)));
    }
}
