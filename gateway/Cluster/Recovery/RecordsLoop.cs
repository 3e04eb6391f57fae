using Gateway.Replication.Control;
using Gateway.Replication.Rows;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Recovery;

/// <summary>Saves the records of one volume whenever it is woken, and repeats that until it succeeds.</summary>
internal sealed class RecordsLoop : IAsyncDisposable
{
    /// <summary>
    /// A save costs in proportion to all records. So large ones are saved at this rate, and a script that adds thousands of users does
    /// not pay for a save with each.
    /// </summary>
    private const double BytesPerSecond = 256 << 10;

    private const int UnpacedBytesMax = 16 << 10;

    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly BackgroundLoop _loop;
    private TaskCompletionSource? _finished;

    /// <param name="save">Returns how long the next save is to wait, or null if it has failed and is to be called again.</param>
    public RecordsLoop(string volume, Func<CancellationToken, Task<TimeSpan?>> save, BackgroundLoops loops)
    {
        // The gateway reports an unreachable control plane, and damaged rows, by itself.
        _loop = new BackgroundLoop($"save the cluster's records in volume {volume}", loops, NullLogger.Instance)
        {
            RetryMax = RetryDelay,
            IsExpected = error => error is LmdbException,
        };
        var (savedAt, rest, waiting) = (0L, TimeSpan.Zero, new List<TaskCompletionSource>());
        _loop.Start(
            async stop =>
            {
                if (Interlocked.Exchange(ref _finished, null) is { } finished) waiting.Add(finished);
                var left = rest == TimeSpan.Zero ? rest : rest - loops.Time.GetElapsedTime(savedAt);
                if (waiting.Count == 0 && left > TimeSpan.Zero) return left;
                if (await save(stop) is not { } next) return RetryDelay;

                (savedAt, rest) = (loops.Time.GetTimestamp(), next);
                waiting.ForEach(one => one.TrySetResult());
                waiting.Clear();
                return Timeout.InfiniteTimeSpan;
            },
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>How long the next save waits after one of these values.</summary>
    public static TimeSpan RestAfter(ControlView view)
    {
        var bytes = view.Values.Where(value => SavedRecords.IsKept(value.Key)).Sum(value => (long)value.Value.Json.Length);
        return TimeSpan.FromSeconds(bytes <= UnpacedBytesMax ? 0 : Math.Min(bytes / BytesPerSecond, RestMax.TotalSeconds));
    }

    public void Wake() => _loop.Wake();

    /// <summary>Saves once more, because the watch may not have reported the last change yet. False if the time is up first.</summary>
    public async Task<bool> FinishAsync(TimeSpan waitMax)
    {
        var finished = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        finished = Interlocked.CompareExchange(ref _finished, finished, null) ?? finished;
        Wake();
        await finished.Task.WaitAsync(waitMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return finished.Task.IsCompleted;
    }

    public ValueTask DisposeAsync() => _loop.DisposeAsync();
}
