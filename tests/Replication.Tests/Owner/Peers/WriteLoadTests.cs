using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Owner.Peers;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WriteLoadTests
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    private readonly ManualTime _time = new();

    [Test]
    public void A_queue_does_not_make_a_node_slow() => Assert.That(Store(6, Pace, isDirect: true).Current, Is.EqualTo((0L, Pace)));

    [Test]
    public void A_full_line_to_the_source_extends_the_wait() =>
        Assert.That(Store(1, Pace, isDirect: false).PatienceBehind(Store(6, Pace, isDirect: true)), Is.EqualTo(12 * Pace));

    [Test]
    public void A_slow_source_does_not() =>
        Assert.That(Store(1, Pace, isDirect: false).PatienceBehind(Store(2, 3 * Pace, isDirect: true)), Is.EqualTo(WriteLoad.PatienceMin));

    // The slices begin together, and end one after the other.
    private WriteLoad Store(int slices, TimeSpan pace, bool isDirect)
    {
        var load = new WriteLoad(_time);
        foreach (var transfer in Enumerable.Range(0, slices).Select(_ => load.Begin(1 << 20)).ToList())
        {
            _time.Advance(pace);
            load.End(transfer, isDirect, isStored: true);
        }

        return load;
    }
}
