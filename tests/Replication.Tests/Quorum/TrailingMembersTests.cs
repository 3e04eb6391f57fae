using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Quorum;

public sealed class TrailingMembersTests
{
    private const int DelayMilliseconds = 5;

    [TestCase(1, true, "1")]
    [TestCase(2, true, "11")]
    [TestCase(3, true, "110")]
    [TestCase(5, true, "11100")]
    [TestCase(3, false, "111")]
    public void On_a_shared_disk_only_a_majority_gets_an_entry_at_once(int members, bool sharesDisk, string holders)
    {
        using var bench = new QuorumBench(members) { SharesDisk = sharesDisk };
        var owner = LeadBusily(bench);

        Write(bench, owner);

        Assert.That(owner.Core.CommitIndex, Is.EqualTo(owner.Core.LastIndex));
        Assert.That(Holders(bench, owner), Is.EqualTo(holders));
    }

    [Test]
    public void The_others_get_the_entries_when_the_delay_is_over()
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);
        for (var i = 0; i < 10; i++) Write(bench, owner);

        Wait(bench, owner, DelayMilliseconds - 1);
        Assert.That(Holders(bench, owner), Is.EqualTo("110"));

        Wait(bench, owner, 1);
        Assert.That(Holders(bench, owner), Is.EqualTo("111"));
    }

    [Test]
    public void An_entry_after_a_pause_goes_to_all()
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);
        Wait(bench, owner, 100);
        Wait(bench, owner, 100);

        Write(bench, owner);

        Assert.That(Holders(bench, owner), Is.EqualTo("111"));
    }

    [Test]
    public void Many_bytes_do_not_wait()
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);

        Write(bench, owner, 40 << 10);
        Assert.That(Holders(bench, owner), Is.EqualTo("110"));

        Write(bench, owner, 40 << 10);
        Assert.That(Holders(bench, owner), Is.EqualTo("111"));
    }

    [Test]
    public void A_long_entry_goes_to_the_others_with_its_commit_and_not_before()
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);
        owner.HoldBack = (node, _) => node == 1;

        Write(bench, owner, 100 << 10);
        Assert.That((owner.Core.CommitIndex, Holders(bench, owner)), Is.EqualTo((owner.Core.LastIndex - 1, "110")));

        owner.DeliverHeldBack();
        bench.Pass();
        Assert.That((owner.Core.CommitIndex, Holders(bench, owner)), Is.EqualTo((owner.Core.LastIndex, "111")));
    }

    [Test]
    public void A_node_that_hangs_delays_one_commit_only([Range(0, 1)] int hanging, [Values(8, 100 << 10)] int bytes)
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);
        bench.Down.Add(hanging);

        Write(bench, owner, bytes);
        Assert.That(owner.Core.CommitIndex, Is.LessThan(owner.Core.LastIndex));
        Wait(bench, owner, DelayMilliseconds);
        Assert.That(owner.Core.CommitIndex, Is.EqualTo(owner.Core.LastIndex));

        for (var i = 0; i < 100; i++)
        {
            Write(bench, owner, bytes);
            Assert.That(owner.Core.CommitIndex, Is.EqualTo(owner.Core.LastIndex));
        }
    }

    [Test]
    public void A_node_whose_link_has_broken_delays_nothing()
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);
        bench.Down.Add(0);
        owner.LinkChanged(0);

        Write(bench, owner);

        Assert.That(owner.Core.CommitIndex, Is.EqualTo(owner.Core.LastIndex));
    }

    [Test]
    public void An_owner_that_gives_up_leaves_no_member_behind()
    {
        using var bench = new QuorumBench(3) { SharesDisk = true };
        var owner = LeadBusily(bench);
        Write(bench, owner);

        owner.HandOver();
        bench.Pass();

        Assert.That((owner.Stopped, Holders(bench, owner)), Is.EqualTo((OwnerStopReason.Released, "111")));
    }

    // All members have just got an entry.
    private static BenchOwner LeadBusily(QuorumBench bench)
    {
        var owner = bench.Lead();
        bench.Skip(DelayMilliseconds);
        Write(bench, owner);
        return owner;
    }

    private static void Write(QuorumBench bench, BenchOwner owner, int bytes = 8)
    {
        owner.Propose(bytes: bytes);
        bench.Pass();
    }

    private static void Wait(QuorumBench bench, BenchOwner owner, int milliseconds)
    {
        bench.Skip(milliseconds);
        owner.Wake();
        bench.Pass();
    }

    // 1 for each node that has the owner's whole log.
    private static string Holders(QuorumBench bench, BenchOwner owner) =>
        string.Concat(bench.Logs.Select(log => log.LastIndex == owner.Core.LastIndex ? '1' : '0'));
}
