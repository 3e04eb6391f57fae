namespace Gateway.Replication;

/// <summary>
/// Starts work on another thread, with one change of thread. The runtime's pool takes about ten (ADR 27).
/// </summary>
/// <remarks>
/// Any thread. Work goes to a worker that sleeps, or else to the pool. So it never waits behind other work here, and it may block.
/// </remarks>
public static class Workers
{
    internal static readonly int CountMax = Math.Clamp(Environment.ProcessorCount, 2, 32);
    private static readonly Lock Gate = new();

    /// <summary>The worker that ran last comes first: its stack is still in the processor's cache.</summary>
    private static readonly Stack<Worker> Idle = new();

    private static int _started;

    public static void Run(IThreadPoolWorkItem work)
    {
        Worker? worker;
        bool starts;
        lock (Gate)
        {
            starts = !Idle.TryPop(out worker) && _started < CountMax;
            if (starts) _started++;
        }

        if (starts) worker = new Worker();
        if (worker is null) ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);
        else worker.Give(work);
    }

    private sealed class Worker
    {
        private readonly WakeUp _wakeUp = new();
        private IThreadPoolWorkItem? _work;

        public Worker() => new Thread(Run) { IsBackground = true, Name = "worker" }.UnsafeStart();

        public void Give(IThreadPoolWorkItem work)
        {
            _work = work;
            _wakeUp.Wake();
        }

        private void Run()
        {
            while (true)
            {
                _wakeUp.Sleep();
                Interlocked.Exchange(ref _work, null)!.Execute();
                lock (Gate) Idle.Push(this);
            }
        }
    }
}
