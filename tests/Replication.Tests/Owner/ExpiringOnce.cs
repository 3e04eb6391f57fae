namespace Gateway.Replication.Tests.Owner;

/// <summary>The real clock, except that the first timer of <see cref="Delay"/> fires at once. Later ones outlast the test.</summary>
internal sealed class ExpiringOnce : TimeProvider
{
    public static readonly TimeSpan Delay = TimeSpan.FromDays(7);

    private int _timers;

    public override long TimestampFrequency => BootTimeProvider.Instance.TimestampFrequency;

    public override long GetTimestamp() => BootTimeProvider.Instance.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        BootTimeProvider.Instance.CreateTimer(callback, state, dueTime == Delay && Interlocked.Increment(ref _timers) == 1 ? TimeSpan.Zero : dueTime, period);
}
