namespace Gateway.Replication.Timers;

/// <summary>
/// Lets the thread pool grow when its threads are blocked, as by pages of the rows on a busy disk. The runtime adds only two a second,
/// while the renewal of a short lease may be waiting in the queue.
/// </summary>
/// <remarks>One thread, which is not of the pool.</remarks>
/// <param name="allow">Sets how many threads may run beyond the usual number.</param>
internal sealed class PoolReserve(Func<PoolLoad> readLoad, Action<int> allow)
{
    public const int ThreadsMax = 256;

    /// <summary>The pool is blocked if work waits, and none has been completed for so long.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(40);

    private (long Completed, TimeSpan At)? _waiting;
    private int _threads;

    public static PoolReserve OfProcess()
    {
        ThreadPool.GetMinThreads(out var usual, out var ports);

        // The runtime refuses if its configuration sets the minimum. That choice stands.
        return new PoolReserve(PoolLoad.Read, more => ThreadPool.SetMinThreads(usual + more, ports));
    }

    /// <summary>True if work waits. Then the next call should come within <see cref="Patience"/>.</summary>
    public bool Check(TimeSpan now)
    {
        var load = readLoad();
        if (!load.HasQueue) _waiting = null;
        else if (_waiting?.Completed != load.Completed) _waiting = (load.Completed, now);

        var isBlocked = now - _waiting?.At >= Patience;
        if (isBlocked) _waiting = (load.Completed, now);

        var threads = Math.Min(2 * load.BusyThreads, isBlocked ? ThreadsMax : _threads);
        if (threads != _threads) allow(threads);
        _threads = threads;
        return load.HasQueue;
    }
}

/// <param name="Completed">Work items so far.</param>
internal readonly record struct PoolLoad(bool HasQueue, long Completed, int BusyThreads)
{
    public static PoolLoad Read()
    {
        ThreadPool.GetMaxThreads(out var most, out _);
        ThreadPool.GetAvailableThreads(out var available, out _);
        return new PoolLoad(ThreadPool.PendingWorkItemCount > 0, ThreadPool.CompletedWorkItemCount, most - available);
    }
}
