namespace Gateway.Cluster.Machines.Disks;

/// <summary>
/// Lets the thread pool grow at once while a disk hangs. Each volume's rows, and the audit trail, can block a thread there, and the runtime
/// adds only one or two a second.
/// </summary>
/// <remarks>One caller at a time.</remarks>
internal sealed class PoolReserve
{
    private const int Threads = 256;

    /// <summary>The pool belongs to the process.</summary>
    private static readonly Lock Gate = new();

    private bool _isHeld;

    public void Hold(bool isNeeded)
    {
        if (isNeeded == _isHeld) return;

        lock (Gate)
        {
            ThreadPool.GetMinThreads(out var workers, out var ports);
            if (ThreadPool.SetMinThreads(workers + (isNeeded ? Threads : -Threads), ports)) _isHeld = isNeeded;
        }
    }
}
