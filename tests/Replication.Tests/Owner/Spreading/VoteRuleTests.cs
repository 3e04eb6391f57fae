using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Quorum;
using Gateway.Replication.Tests.Trays;

namespace Gateway.Replication.Tests.Owner.Spreading;

public sealed class VoteRuleTests
{
    /// <summary>The first three nodes vote.</summary>
    [TestCase("a b c d", 3, null)]
    [TestCase("a b:down c d", 3, null)]
    [TestCase("a b:gone c d", 3, "a c d")]
    [TestCase("a b:draining c d", 3, "a c d")]
    [TestCase("a b:draining c d:down", 3, null)]
    [TestCase("a b:leaving c d:down", 3, null)]
    [TestCase("a b:leaving c", 3, "a c")]
    [TestCase("a b:gone c", 3, null)]
    [TestCase("a b:lost c", 3, "a c")]
    [TestCase("a b:lost c d:down", 3, null)]
    [TestCase("a b c", 1, "b c")]
    [TestCase("a b c:down", 1, "a b")]
    [TestCase("a1 a2 c:down", 1, "a1 a2")]
    [TestCase("a:draining b c:down", 1, "a b")]
    [TestCase("a1 a2 b a3 c", 3, "a2 b c")]
    [TestCase("a1 a2 b b2", 3, null)]
    [TestCase("a b c a2 d", 5, "a b c d")]
    [TestCase("aHdd bHdd c bSsd", 3, "aHdd c bSsd")]
    [TestCase("aHdd bHdd c bSsd:full", 3, null)]
    [TestCase("aSsd bSsd cSsd aHdd bHdd cHdd", 3, null)]
    [TestCase("aSsd bSsd:gone cSsd aSsd2 bHdd", 3, "aSsd cSsd bHdd")]
    [TestCase("a b:gone c dHdd dSsd", 3, "a c dSsd")]
    public void Votes_go_to_nodes_that_stay_and_are_apart(string nodes, int wanted, string? next)
    {
        var map = Maps.Of(nodes);
        var decided = VoteRule.Decide([.. map.Nodes.Take(3).Select(node => new VolumeMember(node.Name, 1))], wanted, map);
        Assert.That(decided is null ? null : string.Join(' ', decided.Select(member => member.NodeId)), Is.EqualTo(next));
    }
}
