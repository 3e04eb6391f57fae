using Gateway.Replication.Timers;

namespace Gateway.Replication.Tests.Timers;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class TimerScheduleTests
{
    private static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;

    private readonly Queue<IThreadPoolWorkItem> _pool = new();
    private readonly TimerSchedule _schedule;
    private TimeSpan _now;
    private string _fired = "";
    private int _wakes;

    public TimerScheduleTests() => _schedule = new TimerSchedule(() => _now, () => _wakes++, _pool.Enqueue);

    [Test]
    public void Timers_fire_once_in_order_and_never_early()
    {
        using ITimer late = Create("c", 20), first = Create("a", 10), second = Create("b", 10);
        Assert.That(FireAt(9), Is.Empty);
        Assert.That(FireAt(10), Is.EqualTo("ab"));
        Assert.That(_schedule.FireDue(), Is.EqualTo(Ms(10)));
        Assert.That(FireAt(500), Is.EqualTo("c"));
        Assert.That(_schedule.FireDue(), Is.EqualTo(Never));
    }

    [Test]
    public void Only_an_earlier_timer_wakes_the_thread()
    {
        using ITimer first = Create("a", 10), later = Create("b", 20), stopped = Create("c", -1);
        Assert.That(_wakes, Is.EqualTo(1));
        later.Change(Ms(5), Never);
        Assert.That(_wakes, Is.EqualTo(2));
        Assert.That(FireAt(30), Is.EqualTo("ba"));
        stopped.Change(Ms(1000), Never);
        Assert.That(_wakes, Is.EqualTo(3));
    }

    [Test]
    public void Periodic_timers_fire_together_and_skip_what_they_missed()
    {
        _now = Ms(13);
        using var fast = Create("a", 50, 50);
        _now = Ms(41);
        using var slow = Create("b", 100, 100);
        Assert.That(FireAt(52), Is.EqualTo("a"));
        Assert.That(FireAt(100), Is.EqualTo("ab"));
        Assert.That(FireAt(1010), Is.EqualTo("ab"));
        Assert.That(_schedule.FireDue(), Is.EqualTo(Ms(40)));
    }

    [Test]
    public void A_change_replaces_the_time_before()
    {
        using ITimer moved = Create("a", 10), stopped = Create("b", 10, 10);
        moved.Change(Ms(30), Never);
        stopped.Change(Never, Ms(10));
        Assert.That(FireAt(29), Is.Empty);
        Assert.That(FireAt(30), Is.EqualTo("a"));
        Assert.That(() => moved.Change(Ms(-2), Never), Throws.TypeOf<ArgumentOutOfRangeException>());
    }

    [Test]
    public void A_disposed_timer_is_silent_even_if_it_was_due()
    {
        var timer = Create("a", 0, 10);
        _schedule.FireDue();
        timer.Dispose();
        Assert.That(timer.Change(Ms(1), Never), Is.False);
        Assert.That(FireAt(100), Is.Empty);
        Assert.That(_schedule.FireDue(), Is.EqualTo(Never));
    }

    [Test]
    public void Disposal_waits_for_a_callback_that_runs()
    {
        Task? disposal = null;
        ITimer timer = null!;
        timer = _schedule.Create(DisposeInside, null, TimeSpan.Zero, Never);
        FireAt(0);
        Assert.That(disposal?.IsCompletedSuccessfully, Is.True);

        void DisposeInside(object? state)
        {
            disposal = timer.DisposeAsync().AsTask();
            Assert.That(disposal.IsCompleted, Is.False);
        }
    }

    [Test]
    public async Task The_real_thread_loses_no_timer()
    {
        var fired = 0;
        await Parallel.ForAsync(0, 2000, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (number, cancellation) =>
        {
            using var distant = new CancellationTokenSource(TimeSpan.FromDays(30), BootTimeProvider.Instance);
            await Task.Delay(Ms(1 + number % 3), BootTimeProvider.Instance, distant.Token).WaitAsync(TimeSpan.FromMinutes(1), cancellation);
            Interlocked.Increment(ref fired);
        });
        Assert.That(fired, Is.EqualTo(2000));
    }

    private static TimeSpan Ms(int count) => TimeSpan.FromMilliseconds(count);

    private ITimer Create(string name, int delay, int period = -1) => _schedule.Create(state => _fired += state, name, Ms(delay), Ms(period));

    private string FireAt(int milliseconds)
    {
        (_now, _fired) = (Ms(milliseconds), "");
        _schedule.FireDue();
        while (_pool.TryDequeue(out var work)) work.Execute();
        return _fired;
    }
}
