using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes;

/// <summary>Repeats a step that compares what is with what should be: when it is woken, and after the pause that it asks for.</summary>
/// <remarks>Any thread may wake it. A step that fails is logged once, and repeated after growing pauses.</remarks>
/// <param name="what">The work, to complete "Cannot …".</param>
internal sealed class Reconciler(string what, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private static readonly TimeSpan RetryMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(4);

    private readonly StepLoop _loop = new(time);
    private string _logged = "";
    private TimeSpan _retry = RetryMin;

    /// <param name="step">Returns the longest pause before the next step.</param>
    public void Start(Func<CancellationToken, Task<TimeSpan>> step) => _loop.Start(stop => TryAsync(step, stop));

    public void Wake() => _loop.Wake();

    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<TimeSpan> TryAsync(Func<CancellationToken, Task<TimeSpan>> step, CancellationToken stop)
    {
        var pause = _retry;
        try
        {
            (pause, _logged, _retry) = (await step(stop), "", RetryMin);
        }
        catch (Exception error)
        {
            var isExpected = KubernetesApi.IsFailure(error) || error is OperationException or StartException;
            if (_logged != error.Message && !stop.IsCancellationRequested)
                Log.Failed(logger, what, error.Message, isExpected ? null : error);
            (_logged, _retry) = (error.Message, _retry < RetryMax ? _retry * 2 : RetryMax);
        }

        return pause;
    }
}
