using System.Threading.Channels;

namespace Gateway;

/// <summary>Repeats a step: at the start, when it is woken, and after the pause that the step asks for. Any thread may wake it.</summary>
internal sealed class StepLoop(TimeProvider time) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private Task _running = Task.CompletedTask;

    /// <param name="step">Returns the longest pause before the next step. It handles its own failures.</param>
    public void Start(Func<CancellationToken, Task<TimeSpan>> step) => _running = Task.Run(() => RunAsync(step, _stopping.Token));

    public void Wake() => _wake.Writer.TryWrite(true);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Wake();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync(Func<CancellationToken, Task<TimeSpan>> step, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await using var timer = time.CreateTimer(_ => Wake(), null, await step(stop), Timeout.InfiniteTimeSpan);
            await _wake.Reader.ReadAsync(CancellationToken.None);
        }
    }
}
