namespace Gateway.Replication.Timers;

/// <summary>A timer of a <see cref="TimerSchedule"/>. Its callback runs without the execution context of its creator.</summary>
/// <remarks>Any thread. Its lock is taken before that of the schedule.</remarks>
internal sealed class ScheduledTimer(TimerSchedule schedule, long number, TimerCallback callback, object? state)
    : ITimer, IThreadPoolWorkItem
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _ended;
    private int _running;
    private bool _isDisposed;

    /// <summary>Orders timers that are due at the same time.</summary>
    public long Number => number;

    /// <summary>Belongs to the schedule.</summary>
    public TimeSpan DueAt { get; set; }

    /// <inheritdoc cref="DueAt"/>
    public TimeSpan Period { get; set; }

    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, Timeout.InfiniteTimeSpan);
        ArgumentOutOfRangeException.ThrowIfLessThan(period, Timeout.InfiniteTimeSpan);
        lock (_gate)
        {
            if (!_isDisposed) schedule.Set(this, dueTime, period);
            return !_isDisposed;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            schedule.Set(this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Completes when no callback runs any more.</summary>
    public ValueTask DisposeAsync()
    {
        Dispose();
        lock (_gate)
        {
            if (_running == 0) return ValueTask.CompletedTask;

            _ended ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return new ValueTask(_ended.Task);
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        lock (_gate)
        {
            if (_isDisposed) return;
            _running++;
        }

        // An exception ends the process, as with the runtime's timers.
        callback(state);
        lock (_gate)
        {
            if (--_running == 0) _ended?.SetResult();
        }
    }
}
