using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Gateway;

/// <summary>
/// Repeats a step: at the start, when it is woken, and after the pause that the step asks for. A step that throws is repeated after
/// growing pauses, whatever the exception. Its error is logged, and shown by the <see cref="BackgroundLoops"/> of the process.
/// </summary>
/// <remarks>Any thread may wake it. One step runs at a time, and the first begins on the thread that starts the loop.</remarks>
/// <param name="name">The work, to complete "Cannot …".</param>
/// <param name="logger">Gets the errors that are to be expected, such as those of an unreachable control plane.</param>
internal sealed class BackgroundLoop(string name, BackgroundLoops loops, ILogger logger) : IAsyncDisposable
{
    /// <summary>The pause with which a step ends its loop.</summary>
    public static readonly TimeSpan Finished = TimeSpan.MinValue;

    private static readonly TimeSpan RetryMin = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private Task _running = Task.CompletedTask;
    private LoopState? _state;
    private TimeSpan _retry = RetryMin;

    /// <summary>The longest pause after a failure.</summary>
    public TimeSpan RetryMax { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>If false, a step that has failed is next run when it is due.</summary>
    public bool Retries { get; init; } = true;

    /// <summary>True for further errors that are to be expected.</summary>
    public Func<Exception, bool> IsExpected { get; init; } = _ => false;

    /// <param name="step">Returns the longest pause before the next step, or <see cref="Finished"/>.</param>
    /// <param name="delay">Before the first step, unless the loop is woken.</param>
    public void Start(Func<CancellationToken, Task<TimeSpan>> step, TimeSpan delay = default) =>
        _running = RunAsync(step, delay, Timeout.InfiniteTimeSpan, _stopping.Token);

    /// <summary>Starts a step that is due once in each period, however long it takes.</summary>
    /// <param name="delay">Before the first step, unless the loop is woken.</param>
    public void Start(TimeSpan period, Func<CancellationToken, Task> step, TimeSpan delay = default) => _running = RunAsync(
        async stop =>
        {
            await step(stop);
            return Timeout.InfiniteTimeSpan;
        },
        delay, period, _stopping.Token);

    public void Wake() => _wake.Writer.TryWrite(true);

    /// <summary>For a step that does not end while all is well, such as a watch. Only the step calls it.</summary>
    public void NoteSuccess()
    {
        _retry = RetryMin;
        _state!.NoteSuccess();
    }

    /// <summary>Cancels a running step, and waits for it. Calling it twice does no harm.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!_running.IsCompleted) await _stopping.CancelAsync();
        Wake();
        await _running;
        _state?.Dispose();
        _stopping.Dispose();
    }

    private async Task RunAsync(Func<CancellationToken, Task<TimeSpan>> step, TimeSpan delay, TimeSpan period, CancellationToken stop)
    {
        using var state = _state = loops.Add(name, logger, IsExpected);
        await using var ticks = period == Timeout.InfiniteTimeSpan ? null : loops.Time.CreateTimer(_ => Wake(), null, period, period);
        if (delay != TimeSpan.Zero) await PauseAsync(delay);
        while (!stop.IsCancellationRequested && await TryAsync(step, stop) is var pause && pause != Finished) await PauseAsync(pause);
    }

    private async Task<TimeSpan> TryAsync(Func<CancellationToken, Task<TimeSpan>> step, CancellationToken stop)
    {
        try
        {
            var pause = await step(stop);
            NoteSuccess();
            return pause;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return Finished;
        }
        catch (Exception error)
        {
            _state!.NoteFailure(error);
            var pause = _retry;
            _retry = pause * 2 < RetryMax ? pause * 2 : RetryMax;
            return Retries ? pause : Timeout.InfiniteTimeSpan;
        }
    }

    private async Task PauseAsync(TimeSpan pause)
    {
        if (pause == TimeSpan.Zero) Wake();
        await using var timer = pause > TimeSpan.Zero ? loops.Time.CreateTimer(_ => Wake(), null, pause, Timeout.InfiniteTimeSpan) : null;

        // A loop that is always due must not keep the thread that started it.
        await _wake.Reader.ReadAsync(CancellationToken.None).AsTask().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }
}
