using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Tests.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Tests.Owner.Replicas;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SliceHoldsTests
{
    private static readonly SliceId A = new(1, 1), B = new(1, 2), C = new(1, TrayId.Slices);

    private readonly ManualTime _time = new();
    private readonly List<SliceId> _discarded = [];
    private readonly SliceHolds _holds;

    public SliceHoldsTests() => _holds = new SliceHolds(_discarded.AddRange, _time);

    [Test]
    public void Nothing_is_kept_before_a_hold_or_after_it()
    {
        Assert.That(_holds.TryKeep([A]), Is.False);
        _holds.Begin().Dispose();
        Assert.That(_holds.TryKeep([A]), Is.False);
        Assert.That((_holds.Contains(A), _discarded.Count), Is.EqualTo((false, 0)));
    }

    [Test]
    public void A_slice_stays_until_it_is_sent_or_not_needed_or_the_hold_ends()
    {
        var hold = _holds.Begin();
        Assert.That(_holds.TryKeep([A, B, C]));
        Assert.That(_discarded, Is.Empty);
        hold.Narrow(slice => slice == A ? null : RefOf(slice));
        Assert.That(_discarded, Is.EqualTo(new[] { A }));
        hold.Narrow(_ => null);
        hold.Release(B);
        Assert.That(_discarded, Is.EqualTo(new[] { A, B }));
        Assert.That(new[] { A, B, C }.Where(_holds.Contains), Is.EqualTo(new[] { C }));
        hold.Dispose();
        hold.Dispose();
        Assert.That(_discarded, Is.EqualTo(new[] { A, B, C }));
    }

    [Test]
    public void A_slice_that_is_sent_while_it_has_its_row_is_not_discarded()
    {
        using var hold = _holds.Begin();
        hold.Release(A);
        Assert.That(_discarded, Is.Empty);
    }

    [Test]
    public void A_slice_goes_once_when_the_last_of_several_backups_lets_go()
    {
        using var first = _holds.Begin();
        using var second = _holds.Begin();
        _holds.TryKeep([A, B]);
        first.Narrow(slice => RefOf(slice));
        second.Release(A);
        first.Dispose();
        Assert.That(_discarded, Is.EqualTo(new[] { A }));
        second.Narrow(_ => null);
        Assert.That(_discarded, Is.EqualTo(new[] { A, B }));
    }

    [Test]
    public void A_slice_that_comes_during_the_search_is_judged_by_the_next_one()
    {
        using var hold = _holds.Begin();
        _holds.TryKeep([A]);
        hold.Narrow(_ =>
        {
            _holds.TryKeep([B]);
            return null;
        });
        Assert.That(_discarded, Is.EqualTo(new[] { A }));
        Assert.That(_holds.Contains(B));
    }

    [Test]
    public void A_hold_that_ends_during_the_search_keeps_nothing()
    {
        using var hold = _holds.Begin();
        _holds.TryKeep([A]);
        hold.Narrow(slice =>
        {
            _holds.Expire(isSpaceShort: true);
            return RefOf(slice);
        });
        hold.Dispose();
        Assert.That(_discarded, Is.EqualTo(new[] { A }));
    }

    [Test]
    public void A_move_takes_along_the_unsent_slices_of_its_tray()
    {
        using var hold = _holds.Begin();
        _holds.TryKeep([A, TrayId.Of(A).Last, C]);
        hold.Narrow(slice => RefOf(slice));
        Assert.That(_holds.Of(TrayId.Of(A)), Is.EqualTo(new[] { RefOf(A), RefOf(TrayId.Of(A).Last) }));
        Assert.That(_holds.Of(TrayId.Of(C)), Is.EqualTo(new[] { RefOf(C) }));
    }

    [Test]
    public void Only_a_hold_that_is_not_used_for_ten_minutes_expires()
    {
        using var unused = _holds.Begin();
        _holds.TryKeep([A]);
        using var used = _holds.Begin();
        _holds.TryKeep([B]);
        _time.Advance(SliceHolds.UnusedMax);
        _holds.Expire(isSpaceShort: false);
        Assert.That(unused.IsLost, Is.False);
        used.Narrow(slice => RefOf(slice));
        _time.Advance(TimeSpan.FromSeconds(1));
        _holds.Expire(isSpaceShort: false);
        Assert.That((unused.IsLost, used.IsLost), Is.EqualTo((true, false)));
        Assert.That(_discarded, Is.EqualTo(new[] { A }));
    }

    [Test]
    public void Short_space_ends_the_holds_that_keep_something()
    {
        using var keeping = _holds.Begin();
        _holds.TryKeep([A]);
        using var empty = _holds.Begin();
        _holds.Expire(isSpaceShort: true);
        Assert.That((keeping.IsLost, empty.IsLost), Is.EqualTo((true, false)));
        Assert.That(_discarded, Is.EqualTo(new[] { A }));
    }

    [Test]
    public void Too_many_slices_end_a_hold()
    {
        using var hold = _holds.Begin();
        _holds.TryKeep([.. Enumerable.Range(0, SliceHolds.SlicesMax).Select(at => new SliceId(2, (ulong)at))]);
        _holds.Expire(isSpaceShort: false);
        Assert.That(hold.IsLost, Is.False);
        _holds.TryKeep([A]);
        _holds.Expire(isSpaceShort: false);
        Assert.That((hold.IsLost, _discarded.Count), Is.EqualTo((true, SliceHolds.SlicesMax + 1)));
    }

    private static SliceRef RefOf(SliceId slice) => new(slice, 100, 7);
}
