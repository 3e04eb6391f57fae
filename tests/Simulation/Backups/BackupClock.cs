using Gateway.Simulation.Cluster;

namespace Gateway.Simulation.Backups;

/// <summary>Simulated time, with a wall clock that may jump. All work runs on the caller's thread.</summary>
internal sealed class BackupClock : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2030, 1, 10, 0, 0, 0, TimeSpan.Zero);

    private readonly Scheduler _scheduler = new();

    public TimeSpan Elapsed => TimeSpan.FromTicks(_scheduler.Now / TimeSpan.NanosecondsPerTick);

    /// <summary>How far the wall clock is ahead.</summary>
    public TimeSpan Error { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Elapsed.Ticks;

    public override DateTimeOffset GetUtcNow() => Start + Elapsed + Error;

    public void After(TimeSpan delay, Action action) => _scheduler.After(delay.Ticks * TimeSpan.NanosecondsPerTick, action);

    public Task DelayAsync(TimeSpan delay)
    {
        var done = new TaskCompletionSource();
        After(delay, done.SetResult);
        return done.Task;
    }

    /// <summary>Lets time pass until the work is complete.</summary>
    public void Run(Func<Task> work)
    {
        // Without a context, each continuation runs within the step that completes its task.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            var task = work();
            while (!task.IsCompleted && _scheduler.RunNext(long.MaxValue)) continue;
            History.Completed.Check(task);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }
}
