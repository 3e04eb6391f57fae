using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Peers;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WriteLoadTests
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    private readonly ManualTime _time = new();

    [Test]
    public void A_queue_does_not_make_a_node_slow() => Assert.That(Store(6).Current, Is.EqualTo((0L, Pace)));

    [Test]
    public void A_node_is_late_only_with_a_slice_under_way([Values] bool isUnderWay)
    {
        var load = Store(1);
        if (isUnderWay) load.Begin(1 << 20);
        load.NoteLate(4 * Pace);
        Assert.That(load.Current.Pace, Is.EqualTo(isUnderWay ? 4 * Pace : Pace));
    }

    [TestCase(5, 0)]
    [TestCase(7, 1)]
    public void A_queue_counts_when_it_takes_long(int slices, int steps)
    {
        var load = Store(1);
        load.Begin(slices << 20);
        Assert.That(load.Current.Steps, Is.EqualTo(steps));
    }

    [TestCase(1, 400)]
    [TestCase(3, 600)]
    [TestCase(20, 750)]
    public void A_full_line_to_the_source_extends_the_wait_within_a_limit(int slices, int milliseconds) =>
        Assert.That(new WriteLoad(_time).PatienceBehind(Store(slices)).TotalMilliseconds, Is.EqualTo(milliseconds));

    // The slices begin together, and end one after the other.
    private WriteLoad Store(int slices)
    {
        var load = new WriteLoad(_time);
        foreach (var transfer in Enumerable.Range(0, slices).Select(_ => load.Begin(1 << 20)).ToList())
        {
            _time.Advance(Pace);
            load.End(transfer, isDirect: true, isStored: true);
        }

        return load;
    }
}
