using Gateway.Replication.Timers;

namespace Gateway.Replication.Tests.Timers;

public sealed class PoolReserveTests
{
    [Test]
    public void A_blocked_pool_grows_up_to_a_limit() =>
        Assert.That(Allowed(new(true, 7, 2), new(true, 7, 2), new(true, 7, 6), new(true, 7, 200)), Is.EqualTo([0, 4, 12, PoolReserve.ThreadsMax]));

    [Test]
    public void A_pool_that_completes_work_or_has_no_queue_does_not_grow() =>
        Assert.That(Allowed(new(true, 7, 2), new(true, 8, 2), new(false, 8, 2), new(false, 8, 2), new(true, 8, 2)), Is.All.Zero);

    [Test]
    public void The_reserve_stays_while_threads_are_blocked() =>
        Assert.That(Allowed(new(true, 7, 2), new(true, 7, 2), new(false, 9, 3), new(false, 10, 1), new(false, 11, 0)), Is.EqualTo([0, 4, 4, 2, 0]));

    [Test]
    public void Frequent_checks_neither_hasten_nor_delay_the_growth()
    {
        var (steps, step) = (new List<int>(), 0);
        var reserve = new PoolReserve(() => new PoolLoad(true, 7, 2 + step), _ => steps.Add(step));

        for (; step < 10; step++) reserve.Check(PoolReserve.Patience * step / 4);

        Assert.That(steps, Is.EqualTo([4, 8]));
    }

    private static List<int> Allowed(params PoolLoad[] loads)
    {
        var (allowed, threads) = (new List<int>(), 0);
        var reserve = new PoolReserve(() => loads[allowed.Count], more => threads = more);
        foreach (var load in loads)
        {
            Assert.That(reserve.Check(PoolReserve.Patience * allowed.Count), Is.EqualTo(load.HasQueue));
            allowed.Add(threads);
        }

        return allowed;
    }
}
