using System.Diagnostics;

namespace Gateway.Replication;

/// <summary>
/// Lets threads sleep until others wake them, which takes one system call on either side and is to be done outside of locks. A monitor
/// wakes its thread while the lock is held, so the thread sleeps again at once, up to ten times for one piece of work.
/// </summary>
/// <remarks>Any thread. Each call of <see cref="Wake"/> ends the sleep of as many threads as it says, now or later.</remarks>
internal sealed unsafe class WakeUp
{
    /// <summary>How many sleeps are to end. The kernel knows a futex by its address, so it never moves.</summary>
    private readonly int[] _due = GC.AllocateArray<int>(1, pinned: true);

    public void Wake(int threads = 1)
    {
        Interlocked.Add(ref _due[0], threads);
        fixed (int* due = _due) Futex.Wake(due, threads);
    }

    public void Sleep()
    {
        while (!TryTake()) SleepWhileNoneIsDue(null);
    }

    /// <summary>Returns false if this thread was not woken in time.</summary>
    public bool Sleep(TimeSpan longest)
    {
        if (longest == Timeout.InfiniteTimeSpan)
        {
            Sleep();
            return true;
        }

        var began = Stopwatch.GetTimestamp();
        while (!TryTake())
        {
            var left = longest - Stopwatch.GetElapsedTime(began);
            if (left <= TimeSpan.Zero) return false;

            var span = new Futex.Duration(left);
            SleepWhileNoneIsDue(&span);
        }

        return true;
    }

    private void SleepWhileNoneIsDue(Futex.Duration* longest)
    {
        fixed (int* due = _due) Futex.WaitWhileZero(due, longest);
    }

    private bool TryTake()
    {
        while (Volatile.Read(ref _due[0]) is var due and > 0)
        {
            if (Interlocked.CompareExchange(ref _due[0], due - 1, due) == due) return true;
        }

        return false;
    }
}
