using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Trays;

public sealed class TrayPlanTests
{
    /// <param name="shards">The nodes of the tray, in the order of its columns.</param>
    /// <param name="target">The same afterwards; null for no change.</param>
    [TestCase("a b c d", "3", "a b c", 1, null)]
    [TestCase("a b:down c d", "3", "a b c", 1, null)]
    [TestCase("a b:gone c d", "3", "a b c", 1, "a c d")]
    [TestCase("a b:gone c d:full", "3", "a b c", 1, null)]
    [TestCase("a b:gone c d:down", "3", "a b c", 1, null)]
    [TestCase("a b:draining c d", "2+1", "a b c", 2, "a d c")]
    [TestCase("a:draining b:gone c d", "2+1", "a b c", 2, "a d c")]
    [TestCase("a b c d", "2+2", "a b c", 2, "a b c d")]
    [TestCase("a b c d", "2+1", "a b c d", 2, "a b c")]
    [TestCase("a:down b c d", "2+1", "a b c d", 2, null)]
    [TestCase("a b c d e f", "2", "a b c d e f", 4, "* *")]
    [TestCase("a b c:down", "2", "a b c", 1, "a b")]
    [TestCase("a1 a2 a3 b", "3", "a1 a2 a3", 1, "a1 a2 b")]
    [TestCase("a1 a2 a3 b c", "3", "a1 a2 b", 1, "(c a2|a1 c) b")]
    [TestCase("a1 a2 a3 b", "3", "a1 a2 b", 1, null)]
    [TestCase("a1 a2 a3 b c:full", "3", "a1 a2 b", 1, null)]
    [TestCase("a1 a2 a3 b c:down", "3", "a1 a2 b", 1, null)]
    [TestCase("a1 a2 a3 b:down c", "3", "a1 a2 b", 1, null)]
    [TestCase("a b:gone c d e:down f", "4+2", "a b c", 1, "a c *")]
    public void A_tray_keeps_what_may_stay(string nodes, string protection, string shards, int k, string? target)
    {
        var change = Decide(nodes, protection, TrayOf(shards, k));
        Assert.That(change is null ? null : string.Join(' ', change.Target.Select(shard => shard.Node)), target is null ? Is.Null : Does.Match($"^{target.Replace('*', '.')}$"));
    }

    [Test]
    public void Coding_gives_every_column_its_own_node_and_a_new_number()
    {
        var target = Decide("a1 a2 a3 b1 b2 c1 c2", "4+2", TrayOf("a1 b1 c1", 1))!.Target;
        Assert.That(target.Select(shard => (shard.DataColumns, shard.Column, shard.Number)), Is.EqualTo(Enumerable.Range(0, 6).Select(column => (4, column, 100u + (uint)column))));
        Assert.That(target.Select(shard => shard.Node), Is.Unique);
        Assert.That(target.CountBy(shard => shard.Node[0]).Select(host => host.Value), Is.All.EqualTo(2));
    }

    [Test]
    public void A_pending_shard_is_kept_while_its_node_can_take_it()
    {
        var tray = TrayOf("a b c", 1) with { Pending = [new Shard("e", 200, 1, 0)], NextNumber = 201 };
        Assert.That(Decide("a b:gone c d e", "3", tray)!.Added, Is.EqualTo(tray.Pending));
        Assert.That(Decide("a b:gone c d e:down", "3", tray)!.Added, Is.EqualTo(new[] { new Shard("d", 201, 1, 0) }));
        Assert.That(Decide("a b c d e", "3", tray)!.Target, Is.EqualTo(tray.Shards));
    }

    private static Tray TrayOf(string shards, int k) =>
        new(default, 0, [.. shards.Split(' ').Select((node, column) => k == 1 ? Shard.FirstCopy(node) : new Shard(node, 1u + (uint)column, k, column))]) { NextNumber = 20 };

    private static TrayChange? Decide(string nodes, string protection, Tray tray)
    {
        Assert.That(Protection.TryParse(protection, out var parsed));
        var plan = new TrayPlan(Maps.Of(nodes), parsed, 100, new Random(1));
        return plan.FindReason(tray, isCold: true) is { } reason ? plan.Decide(tray, 1 << 20, isCold: true, reason) : null;
    }
}
