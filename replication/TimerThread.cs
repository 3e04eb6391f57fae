using System.Diagnostics;
using Gateway.Replication.Timers;

namespace Gateway.Replication;

/// <summary>Fires the timers of the process on the <see cref="Workers"/>, and sleeps while none is due (ADR 26).</summary>
internal static class TimerThread
{
    public static TimerSchedule Schedule { get; } = Start();

    private static TimerSchedule Start()
    {
        var (wakeUp, began) = (new WakeUp(), Stopwatch.GetTimestamp());
        var schedule = new TimerSchedule(() => Stopwatch.GetElapsedTime(began), () => wakeUp.Wake(), Workers.Run);
        new Thread(Run) { IsBackground = true, Name = "timers" }.UnsafeStart();
        return schedule;

        void Run()
        {
            var reserve = PoolReserve.OfProcess();
            while (true)
            {
                // If no worker was free, a timer is now in the queue of the pool.
                var pause = schedule.FireDue();
                var isLong = pause == Timeout.InfiniteTimeSpan || pause > PoolReserve.Patience;
                wakeUp.Sleep(reserve.Check(Stopwatch.GetElapsedTime(began)) && isLong ? PoolReserve.Patience : pause);
            }
        }
    }
}
