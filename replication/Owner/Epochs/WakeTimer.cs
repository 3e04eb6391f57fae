namespace Gateway.Replication.Owner.Epochs;

/// <summary>Calls its owner when a time has come that the owner keeps changing. Nothing runs before, so an idle volume sleeps.</summary>
/// <remarks>Any thread. The call may come a little late, or once more than needed.</remarks>
internal sealed class WakeTimer : IAsyncDisposable
{
    /// <summary>A time that stays in the past, as for a node that is offline, does not keep a thread busy.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan DelayMax = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly Action _wake;
    private readonly ITimer _timer;
    private readonly long _pauseMin;
    private long _at = long.MaxValue;
    private long _armedFor = long.MaxValue;
    private long _earliest = long.MinValue;

    public WakeTimer(TimeProvider time, Action wake)
    {
        (_time, _wake) = (time, wake);
        _pauseMin = (long)(PauseMin.TotalSeconds * time.TimestampFrequency);
        _timer = time.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Sets the time of the next call, as a timestamp. Cheap while the timer fires earlier anyway.</summary>
    public void Set(long at)
    {
        // Written before the other field is read, on every processor: a timer that fires just now sees the new time, or is seen.
        Interlocked.Exchange(ref _at, at);
        if (at < Volatile.Read(ref _armedFor)) Arm();
    }

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    private void Fire()
    {
        bool isDue;
        lock (_gate)
        {
            Volatile.Write(ref _armedFor, long.MaxValue);
            var now = _time.GetTimestamp();
            isDue = now >= Volatile.Read(ref _at);
            if (isDue) _earliest = now + _pauseMin;
        }

        if (isDue) _wake();
        Arm();
    }

    private void Arm()
    {
        lock (_gate)
        {
            var at = Math.Max(Volatile.Read(ref _at), _earliest);
            if (at >= _armedFor) return;

            Volatile.Write(ref _armedFor, at);
            var now = _time.GetTimestamp();
            var delay = at <= now ? TimeSpan.Zero : _time.GetElapsedTime(now, at);

            // Timers count whole milliseconds.
            delay = TimeSpan.FromMilliseconds(Math.Ceiling(Math.Min(delay.TotalMilliseconds, DelayMax.TotalMilliseconds)));
            _timer.Change(delay, Timeout.InfiniteTimeSpan);
        }
    }
}
