using System.Threading.Channels;
using Gateway.Replication.Control;
using Gateway.Replication.Rows;

namespace Gateway.Recovery;

/// <summary>Saves the records of one volume whenever it is woken, and repeats that until it succeeds.</summary>
internal sealed class RecordsLoop : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FinishMax = TimeSpan.FromSeconds(1);

    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    /// <param name="save">Returns false if it is to be called again.</param>
    public RecordsLoop(Func<CancellationToken, Task<bool>> save, TimeProvider time) => _running = RunAsync(save, time, _stopping.Token);

    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>Saves once more, because the watch may not have reported the last change yet. Takes a second at most.</summary>
    public Task FinishAsync()
    {
        Wake();
        _wake.Writer.TryComplete();
        _stopping.CancelAfter(FinishMax);
        return _running;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync(Func<CancellationToken, Task<bool>> save, TimeProvider time, CancellationToken stop)
    {
        try
        {
            await foreach (var _ in _wake.Reader.ReadAllAsync(stop))
            {
                while (!await TryAsync(save, stop)) await Task.Delay(RetryDelay, time, stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next owner saves them.
        }
    }

    private static async Task<bool> TryAsync(Func<CancellationToken, Task<bool>> save, CancellationToken stop)
    {
        try
        {
            return await save(stop);
        }
        catch (Exception error) when (error is ControlPlaneException or LmdbException)
        {
            // The gateway reports an unreachable control plane, and damaged rows, by itself.
            return false;
        }
    }
}
