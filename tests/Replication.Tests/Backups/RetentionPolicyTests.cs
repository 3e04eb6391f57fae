using Gateway.Replication.Backups;

namespace Gateway.Replication.Tests.Backups;

public sealed class RetentionPolicyTests
{
    private static readonly RetentionPolicy First = new(1000, Months: 6);

    [Test]
    public void Older_settings_lower_nothing() =>
        Assert.That(First.Continue(First.Change(10, 1).Change(5000, 12)), Is.EqualTo(new RetentionPolicy(5000, 12, 1, 1)));

    [Test]
    public void A_cut_lowers_only_its_own_value() =>
        Assert.That(First.Change(10, null).Continue(First.Change(5000, 12)), Is.EqualTo(new RetentionPolicy(10, 12, 1, 0)));

    [Test]
    public void A_cut_counts_once() =>
        Assert.That(First.Change(10, 1).Continue(First.Change(10, 1).Change(500, 3)), Is.EqualTo(new RetentionPolicy(500, 3, 1, 1)));

    [Test]
    public void A_higher_value_holds_also_against_a_later_cut() =>
        Assert.That(First.Continue(First.Change(10, 1)), Is.EqualTo(First with { KeepCuts = 1, MonthCuts = 1 }));
}
