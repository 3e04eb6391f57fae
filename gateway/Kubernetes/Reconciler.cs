using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes;

/// <summary>Repeats a step that compares what is with what should be: when it is woken, and after the pause that it asks for.</summary>
/// <remarks>Any thread may wake it. A step that fails is logged once, and repeated after growing pauses.</remarks>
/// <param name="what">The work, to complete "Cannot …".</param>
internal sealed class Reconciler(string what, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan RetryMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(4);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private Task _running = Task.CompletedTask;

    /// <param name="step">Returns the longest pause before the next step.</param>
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
        var (told, retry) = ("", RetryMin);
        while (!stop.IsCancellationRequested)
        {
            var pause = retry;
            try
            {
                (pause, told, retry) = (await step(stop), "", RetryMin);
            }
            catch (Exception error)
            {
                var isExpected = KubernetesApi.IsFailure(error) || error is OperationException or StartException;
                if (told != error.Message && !stop.IsCancellationRequested)
                    Log.Failed(logger, what, error.Message, isExpected ? null : error);
                (told, retry) = (error.Message, retry < RetryMax ? retry * 2 : RetryMax);
            }

            await using var timer = time.CreateTimer(_ => Wake(), null, pause, Timeout.InfiniteTimeSpan);
            await _wake.Reader.ReadAsync(CancellationToken.None);
        }
    }
}
