namespace Gateway.Replication.Standby;

/// <summary>Wakes one waiting caller. If no caller waits when it is raised, the next caller continues at once.</summary>
internal sealed class Signal(TimeProvider time)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _raised = NewSource();

    private Task Raised
    {
        get
        {
            lock (_gate) return _raised.Task;
        }
    }

    /// <summary>May be called from any thread. Never blocks.</summary>
    public void Raise()
    {
        lock (_gate) _raised.TrySetResult();
    }

    public async Task WaitAsync()
    {
        await Raised;
        Lower();
    }

    /// <summary>Waits until the signal is raised, or until the time is over.</summary>
    public async Task WaitAsync(TimeSpan longest, CancellationToken cancellation)
    {
        if (Raised is { IsCompleted: false } raised && longest > TimeSpan.Zero)
        {
            using var woken = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            await Task.WhenAny(raised, Task.Delay(longest, time, woken.Token));
            await woken.CancelAsync();
        }

        cancellation.ThrowIfCancellationRequested();
        Lower();
    }

    private void Lower()
    {
        lock (_gate)
        {
            if (_raised.Task.IsCompleted) _raised = NewSource();
        }
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
