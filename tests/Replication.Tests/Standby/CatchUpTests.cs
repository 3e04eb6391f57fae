using Gateway.Replication.Standby;
using Gateway.Replication.Tests.Store;

namespace Gateway.Replication.Tests.Standby;

public sealed class CatchUpTests
{
    private readonly ManualTime _time = new();
    private CatchUp _catchUp = null!;

    [SetUp]
    public void SetUp() => _catchUp = new CatchUp(_time);

    [Test]
    public void A_standby_that_has_just_started_is_near_only_if_it_lacks_nothing() =>
        Assert.That((_catchUp.IsNear(0), _catchUp.IsNear(1)), Is.EqualTo((true, false)));

    [TestCase(1, 900UL, true)]
    [TestCase(20, 900UL, false)]
    [TestCase(20, 40UL, true)]
    [TestCase(0.01, 2001UL, false)]
    public void The_time_that_the_missing_entries_need_counts(double millisecondsEach, ulong behind, bool isNear)
    {
        _catchUp.NoteApplied(100, TimeSpan.FromMilliseconds(100 * millisecondsEach));
        _catchUp.NoteApplied(0, TimeSpan.FromMilliseconds(1));
        Assert.That(_catchUp.IsNear(behind), Is.EqualTo(isNear));
    }

    [Test]
    public void One_slow_entry_does_not_count_against_a_standby_that_keeps_up()
    {
        _catchUp.NoteApplied(1, TimeSpan.FromMilliseconds(50));
        _catchUp.NoteCaughtUp();
        Assert.That(_catchUp.IsNear(300), Is.True);

        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.That((_catchUp.IsNear(300), _catchUp.SinceCaughtUp), Is.EqualTo((false, TimeSpan.FromSeconds(2))));
    }

    [Test]
    public void A_standby_that_loads_a_checkpoint_is_not_near()
    {
        _catchUp.NoteApplied(100, TimeSpan.FromMilliseconds(1));
        _catchUp.NoteRebuild();
        Assert.That(_catchUp.IsNear(5), Is.False);
    }
}
