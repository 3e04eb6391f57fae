using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Owner.Spreading;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class CountValidityTests
{
    private static readonly CountBasis Basis = new(1, [(Presence.Up, Guid.Empty, true)], [new TrayId(1, 1)]);

    private readonly ManualTime _time = new();
    private readonly CountValidity _validity;

    public CountValidityTests() => _validity = new CountValidity(_time);

    [Test]
    public void A_volume_at_rest_reads_as_many_trays_whatever_its_size([Values(2400, 24_000)] int trays)
    {
        CountsIn(10, trays);
        Assert.That(CountsIn(3600, trays) * trays / 3600, Is.EqualTo(200));
    }

    [Test]
    public void Trays_that_move_are_counted_in_each_round() => Assert.That(CountsIn(60, 24_000, isBusy: true), Is.EqualTo(60));

    [Test]
    public void Whatever_may_change_their_safety_is_counted_at_once()
    {
        CountsIn(10, 24_000);
        CountBasis[] changed =
        [
            Basis with { Generation = 2 }, Basis with { Open = [new TrayId(1, 2)] },
            Basis with { Nodes = [(Presence.Slow, Guid.Empty, true)] }, Basis with { Nodes = [(Presence.Up, Guid.Empty, false)] },
        ];
        Assert.That(changed.Prepend(Basis).Select(_validity.Holds), Is.EqualTo([true, false, false, false, false]));
    }

    private int CountsIn(int seconds, int trays, bool isBusy = false) => Enumerable.Range(0, seconds).Count(_ =>
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        if (_validity.Holds(Basis)) return false;
        _validity.NoteCount(Basis, trays, isBusy);
        return true;
    });
}
