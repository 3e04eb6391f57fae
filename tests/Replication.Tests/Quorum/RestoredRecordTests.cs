using Gateway.Replication.Quorum;

namespace Gateway.Replication.Tests.Quorum;

/// <summary>The control plane was restored from a backup that is older than the last change of the members.</summary>
public sealed class RestoredRecordTests
{
    [Test]
    public void Replacing_an_emptied_copy_does_not_make_an_old_record_look_new()
    {
        using var bench = new QuorumBench(3, 2);
        var backup = MoveToOtherMembers(bench);
        bench.Wipe(2, incarnation: 99);
        bench.Record = backup;

        // Nodes 0 and 1 have left. They lack the last entries, and know only the generation after that of the backup.
        var next = bench.TakeOver();
        next.Cut.UnionWith([0, 1]);
        next.Start();
        bench.Advance(1000);
        next.Cut.Clear();
        bench.Advance(1000);

        Assert.That(next.Stopped, Is.EqualTo(OwnerStopReason.OldConfiguration));
        Assert.That(bench.Record.ConfigGeneration, Is.EqualTo(backup.ConfigGeneration));
    }

    [Test]
    public void A_copy_that_the_record_does_not_name_shows_that_the_record_is_old()
    {
        using var bench = new QuorumBench(3);
        var old = bench.Lead();
        var backup = bench.Record;
        bench.Wipe(2, incarnation: 99);
        bench.Advance(1000);
        Assert.That(old.Core.ProgressOf(2).Incarnation, Is.EqualTo(99));
        old.Kill();
        bench.Record = backup;
        bench.Down.UnionWith([0, 1]);

        var next = bench.TakeOver();
        next.Start();
        bench.Advance(1000);

        Assert.That(next.Stopped, Is.EqualTo(OwnerStopReason.OldConfiguration));
        Assert.That(bench.Record.Members, Is.EqualTo(backup.Members));
    }

    [Test]
    public void With_the_present_record_an_emptied_copy_is_replaced_once_a_majority_has_answered()
    {
        using var bench = new QuorumBench(3);
        bench.Lead().Kill();
        bench.Wipe(2, incarnation: 99);
        bench.Down.Add(1);

        var next = bench.TakeOver();
        next.Start();
        bench.Advance(1000);
        Assert.That(bench.Record.ConfigGeneration, Is.EqualTo(1));

        bench.Down.Clear();
        bench.Advance(1000);
        Assert.That(next.Core.ProgressOf(2).Incarnation, Is.EqualTo(99));
        Assert.That(bench.LogOf(2), Is.EqualTo(bench.LogOf(0)));
    }

    // {0,1,2} -> {2,3,4}, and entries under the new members. Returns the record from before.
    private static VolumeRecord MoveToOtherMembers(QuorumBench bench)
    {
        var first = bench.Record;
        var owner = MembershipTests.BeginChange(bench);
        var before = first with { Epoch = bench.Record.Epoch, OwnerId = bench.Record.OwnerId };
        owner.ProposeConfig();
        bench.Pass();
        owner.Adopt(bench.Record = bench.Record.Changed());
        owner.Propose(3);
        bench.Pass();
        owner.Kill();
        return before;
    }
}
