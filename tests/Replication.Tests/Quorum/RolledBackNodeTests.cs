using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Quorum;

/// <summary>A node comes back with the same incarnation and less than it has acknowledged, as from a snapshot of its machine.</summary>
public sealed class RolledBackNodeTests
{
    [Test]
    public void It_is_in_limbo_until_it_has_the_journal_again()
    {
        using var bench = new QuorumBench(3);
        var owner = bench.Lead();
        owner.Propose(5);
        bench.Pass();
        bench.Logs[2].TruncateFrom(3);
        bench.Logs[2].Flush();
        bench.Crash(2);
        bench.Restart(2);

        var wasInLimbo = false;
        owner.HoldBack = (node, reply) =>
        {
            wasInLimbo |= node == 2 && reply.Header.Limbo != LimboReason.None;
            return false;
        };
        bench.Advance(1000);
        Assert.That((bench.LogOf(2), wasInLimbo, bench.Nodes[2].State!.Limbo), Is.EqualTo((bench.LogOf(0), true, LimboReason.None)));

        bench.Down.Add(1);
        owner.Propose();
        bench.Pass();
        Assert.That(owner.Committed[^1], Is.EqualTo(7));
    }

    [Test]
    public void A_late_reply_from_before_an_acknowledgement_is_no_rollback()
    {
        using var bench = new QuorumBench(3);
        var owner = bench.Lead();
        bench.Down.Add(2);
        owner.Propose(3);
        bench.Pass();
        bench.Down.Clear();

        NodeReply? mismatch = null;
        owner.HoldBack = (node, reply) =>
        {
            if (node == 2 && reply is AppendReply { Matched: false }) mismatch ??= reply;
            return false;
        };
        bench.Advance(1000);
        owner.Receive(2, mismatch!);
        bench.Advance(1000);
        Assert.That((bench.LogOf(2), bench.Nodes[2].State!.Nonce), Is.EqualTo((bench.LogOf(0), 0UL)));
    }
}
