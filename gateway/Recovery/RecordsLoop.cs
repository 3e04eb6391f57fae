using Gateway.Replication.Rows;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Recovery;

/// <summary>Saves the records of one volume whenever it is woken, and repeats that until it succeeds.</summary>
internal sealed class RecordsLoop : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly BackgroundLoop _loop;
    private volatile TaskCompletionSource? _finished;

    /// <param name="save">Returns false if it is to be called again.</param>
    public RecordsLoop(string volume, Func<CancellationToken, Task<bool>> save, BackgroundLoops loops)
    {
        // The gateway reports an unreachable control plane, and damaged rows, by itself.
        _loop = new BackgroundLoop($"save the cluster's records in volume {volume}", loops, NullLogger.Instance)
        {
            RetryMax = RetryDelay,
            IsExpected = error => error is LmdbException,
        };
        _loop.Start(
            async stop =>
            {
                var finished = _finished;
                if (!await save(stop)) return RetryDelay;

                finished?.TrySetResult();
                return Timeout.InfiniteTimeSpan;
            },
            Timeout.InfiniteTimeSpan);
    }

    public void Wake() => _loop.Wake();

    /// <summary>Saves once more, because the watch may not have reported the last change yet. False if the time is up first.</summary>
    public async Task<bool> FinishAsync(TimeSpan waitMax)
    {
        _finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Wake();
        await _finished.Task.WaitAsync(waitMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _finished.Task.IsCompleted;
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();
}
