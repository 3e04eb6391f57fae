namespace Gateway.Network.Sockets;

/// <summary>A number of bytes that all connections share. If they are used up, callers wait in a queue.</summary>
/// <remarks>Any thread. Taking free bytes costs one interlocked addition.</remarks>
internal sealed class TransferBudget(long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly Queue<(int Bytes, TaskCompletionSource Granted)> _line = new();
    private long _used;
    private int _waiting;

    public long Used => Volatile.Read(ref _used);

    /// <summary>The free bytes at this moment.</summary>
    public long Free => Math.Max(0, bytesMax - Used);

    /// <summary>True if a caller is waiting in the queue.</summary>
    public bool IsWantedByOthers => Volatile.Read(ref _waiting) != 0;

    public bool TryTake(int bytes) => Volatile.Read(ref _waiting) == 0 && TryAdd(bytes);

    /// <summary>Completes when the bytes are taken. Throws if it is cancelled before.</summary>
    public Task TakeAsync(int bytes, CancellationToken cancellation)
    {
        TaskCompletionSource granted;
        lock (_gate)
        {
            // Counts the waiter before it checks the budget again. So a concurrent return either leaves enough bytes to see here,
            // or sees the waiter.
            Interlocked.Increment(ref _waiting);
            if (_line.Count == 0 && TryAdd(bytes))
            {
                Interlocked.Decrement(ref _waiting);
                return Task.CompletedTask;
            }

            granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _line.Enqueue((bytes, granted));
        }

        return cancellation.CanBeCanceled ? WaitAsync(granted, cancellation) : granted.Task;
    }

    public void Return(int bytes)
    {
        Interlocked.Add(ref _used, -bytes);
        if (Volatile.Read(ref _waiting) == 0) return;

        lock (_gate)
        {
            while (_line.TryPeek(out var first) && TryAdd(first.Bytes))
            {
                _line.Dequeue();
                Interlocked.Decrement(ref _waiting);
                if (!first.Granted.TrySetResult()) Interlocked.Add(ref _used, -first.Bytes);
            }
        }
    }

    private static async Task WaitAsync(TaskCompletionSource granted, CancellationToken cancellation)
    {
        await using (cancellation.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetCanceled(), granted))
            await granted.Task;
    }

    // No request is larger than the budget, so an empty budget always admits the first one.
    private bool TryAdd(int bytes)
    {
        if (Interlocked.Add(ref _used, bytes) <= bytesMax) return true;

        Interlocked.Add(ref _used, -bytes);
        return false;
    }
}
