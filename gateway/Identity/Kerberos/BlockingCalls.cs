namespace Gateway.Identity.Kerberos;

/// <summary>Runs slow calls of libraries on threads of their own, because the pool's threads serve files. Any thread.</summary>
internal sealed class BlockingCalls(int threadsMax)
{
    private int _threads;

    /// <exception cref="IOException">Too many calls are running.</exception>
    public async Task<T> RunAsync<T>(Func<T> call)
    {
        try
        {
            return Interlocked.Increment(ref _threads) > threadsMax
                ? throw new IOException("too many requests to the domain are waiting")
                : await Task.Factory.StartNew(
                    call, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                    TaskScheduler.Default);
        }
        finally
        {
            Interlocked.Decrement(ref _threads);
        }
    }
}
