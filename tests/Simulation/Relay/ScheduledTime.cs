using Gateway.Simulation.Cluster;

namespace Gateway.Simulation.Relay;

/// <summary>The time of a <see cref="Scheduler"/>. Its timers fire once.</summary>
internal sealed class ScheduledTime(Scheduler scheduler) : TimeProvider
{
    public override long TimestampFrequency => 1_000_000_000;

    public override long GetTimestamp() => scheduler.Now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(scheduler, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(Scheduler scheduler, Action fire) : ITimer
    {
        private int _changes;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var change = ++_changes;
            if (dueTime == Timeout.InfiniteTimeSpan) return true;
            scheduler.After((long)dueTime.TotalNanoseconds, () =>
            {
                if (change == _changes) fire();
            });
            return true;
        }

        public void Dispose() => _changes++;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
