using System.Runtime.InteropServices;
using Gateway.Replication.Timers;

namespace Gateway.Replication;

/// <summary>
/// Takes timestamps from CLOCK_BOOTTIME, in nanoseconds. The owner lease must continue to run out while the machine sleeps. The
/// monotonic clock behind <see cref="TimeProvider.System"/> stands still then (quorum-protocol.md §5.2).
/// </summary>
public sealed unsafe partial class BootTimeProvider : TimeProvider
{
    private const int BootTimeClock = 7;
    private const long NanosecondsPerSecond = 1_000_000_000;

    public static BootTimeProvider Instance { get; } = new();

    public override long TimestampFrequency => NanosecondsPerSecond;

    public override long GetTimestamp()
    {
        TimeSpec now;
        var result = GetTime(BootTimeClock, &now);
        Invariant.Holds(result == 0, "The boot-time clock can be read.");
        return now.Seconds * NanosecondsPerSecond + now.Nanoseconds;
    }

    /// <inheritdoc cref="TimerSchedule.Create"/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        TimerThread.Schedule.Create(callback, state, dueTime, period);

    [SuppressGCTransition]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, TimeSpec* time);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
