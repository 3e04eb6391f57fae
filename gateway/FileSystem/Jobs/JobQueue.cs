using System.Diagnostics.CodeAnalysis;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Jobs;

/// <summary>Lets the jobs of one kind take turns. One that the rows hold goes first. Thread-safe.</summary>
/// <param name="findStored">Makes the job that the rows hold; null if there is none.</param>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and requests may outlive the tree.")]
internal sealed class JobQueue(JobRunner runner, IVolumeStore store, Func<IRowReader, Job?> findStored)
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Lock _gate = new();
    private Task<bool> _resuming = Task.FromResult(true);

    public bool Holds(IRowReader rows, JobRecord record) => findStored(rows)?.Record.Key == record.Key;

    /// <summary>Finishes the stored job, unless another caller has the turn and will. False if the volume is unavailable.</summary>
    public Task<bool> ResumeAsync()
    {
        lock (_gate)
        {
            if (!_resuming.IsCompleted) return _resuming;
            if (runner.Stopping.IsCancellationRequested) return Task.FromResult(false);

            return _resuming = _turn.CurrentCount == 0 || FindStored() is null
                ? Task.FromResult(true)
                : InTurnAsync(() => Task.FromResult(true), false, CancellationToken.None);
        }
    }

    /// <param name="patience">Ends the wait for the turn.</param>
    public async Task<T> InTurnAsync<T>(Func<Task<T>> work, T unavailable, CancellationToken patience)
    {
        await _turn.WaitAsync(patience);
        try
        {
            runner.Stopping.ThrowIfCancellationRequested();
            var isStuck = FindStored() is { } stored
                && await Task.Run(() => runner.RunAsync(stored), CancellationToken.None) == FileStatus.Unavailable;
            return isStuck ? unavailable : await work();
        }
        catch (OperationCanceledException) when (runner.Stopping.IsCancellationRequested)
        {
            return unavailable;
        }
        finally
        {
            _turn.Release();
        }
    }

    private Job? FindStored()
    {
        using var rows = store.OpenSnapshot();
        return findStored(rows);
    }
}
