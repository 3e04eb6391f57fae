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
            while (true) wakeUp.Sleep(schedule.FireDue());
        }
    }
}
