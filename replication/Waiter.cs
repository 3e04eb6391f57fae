using System.Threading.Tasks.Sources;

namespace Gateway.Replication;

/// <summary>The wait of one loop, used again and again. The thread that ends a wait chooses where the loop continues.</summary>
/// <remarks>The user must ensure that each wait is ended exactly once.</remarks>
internal sealed class Waiter : IValueTaskSource, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<bool> _core;

    public ValueTask WaitAsync()
    {
        _core.Reset();
        return new ValueTask(this, _core.Version);
    }

    /// <summary>Runs the loop on this thread, until its next wait. The caller must hold no lock.</summary>
    public void Resume() => _core.SetResult(true);

    public void ResumeInPool() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    void IThreadPoolWorkItem.Execute() => Resume();

    void IValueTaskSource.GetResult(short token) => _core.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _core.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _core.OnCompleted(continuation, state, token, flags);
}
