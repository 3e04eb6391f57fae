namespace Gateway.Replication.Timers;

/// <summary>Timers in the order in which they are due. It has no thread: its user calls <see cref="FireDue"/>.</summary>
/// <remarks>Any thread; one lock.</remarks>
/// <param name="clock">Returns a time that never goes back.</param>
/// <param name="wake">Called when a timer is due before the time that <see cref="FireDue"/> has named.</param>
/// <param name="run">Has a callback run. It is called under the lock, and must not wait.</param>
internal sealed class TimerSchedule(Func<TimeSpan> clock, Action wake, Action<IThreadPoolWorkItem> run)
{
    private readonly Lock _gate = new();
    private readonly SortedSet<ScheduledTimer> _timers =
        new(Comparer<ScheduledTimer>.Create((one, other) => (one.DueAt, one.Number).CompareTo((other.DueAt, other.Number))));

    private TimeSpan _wakesAt = TimeSpan.MaxValue;
    private long _created;

    /// <summary>
    /// A timer whose delay is its period fires at the multiples of that period, so that such timers share one wake-up. Its first call
    /// comes up to one period early.
    /// </summary>
    public ITimer Create(TimerCallback callback, object? state, TimeSpan delay, TimeSpan period)
    {
        var timer = new ScheduledTimer(this, Interlocked.Increment(ref _created), callback, state);
        timer.Change(delay, period);
        return timer;
    }

    /// <summary>Returns the time until the next timer is due, or <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public TimeSpan FireDue()
    {
        lock (_gate)
        {
            var now = clock();
            while (_timers.Min is { } timer && timer.DueAt <= now)
            {
                _timers.Remove(timer);
                if (timer.Period > TimeSpan.Zero) Add(timer, NextBeat(timer.DueAt, timer.Period, now));
                run(timer);
            }

            _wakesAt = _timers.Min?.DueAt ?? TimeSpan.MaxValue;
            return _timers.Count == 0 ? Timeout.InfiniteTimeSpan : _wakesAt - now;
        }
    }

    public void Set(ScheduledTimer timer, TimeSpan delay, TimeSpan period)
    {
        lock (_gate)
        {
            _timers.Remove(timer);
            if (delay == Timeout.InfiniteTimeSpan) return;

            timer.Period = period;
            Add(timer, delay == period && period > TimeSpan.Zero ? NextBeat(TimeSpan.Zero, period, clock()) : clock() + delay);
            if (timer.DueAt >= _wakesAt) return;
            _wakesAt = timer.DueAt;
        }

        wake();
    }

    // Beats that were missed are skipped.
    private static TimeSpan NextBeat(TimeSpan first, TimeSpan period, TimeSpan now) =>
        now + period - TimeSpan.FromTicks((now - first).Ticks % period.Ticks);

    private void Add(ScheduledTimer timer, TimeSpan dueAt)
    {
        timer.DueAt = dueAt;
        _timers.Add(timer);
    }
}
