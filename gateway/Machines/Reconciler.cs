using System.Threading.Channels;
using Gateway.Cluster;
using Gateway.Replication.Control;
using Gateway.Replication.Links.Tls;
using Microsoft.Extensions.Logging;

namespace Gateway.Machines;

/// <summary>
/// Runs a step that brings something in line with the control plane: when values under a prefix change, at an interval, and soon after
/// the step has failed.
/// </summary>
/// <remarks>Has its own loop, which alone runs the step.</remarks>
internal sealed class Reconciler : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly CancellationTokenSource _stopping = new();
    private readonly ControlWatch _watch;
    private readonly ITimer _timer;
    private readonly Task _running;

    /// <param name="what">Completes "Cannot" in the log.</param>
    public Reconciler(
        string what, IControlPlane control, string prefix, TimeSpan interval, Func<CancellationToken, Task> step, TimeProvider time,
        ILogger logger)
    {
        _watch = new ControlWatch(control, prefix, (_, stop) => _due.Writer.WriteAsync(true, stop).AsTask(), time, logger);
        _timer = time.CreateTimer(_ => _due.Writer.TryWrite(true), null, interval, interval);
        _running = RunAsync(what, step, time, logger);
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync();
        await _watch.DisposeAsync();
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync(string what, Func<CancellationToken, Task> step, TimeProvider time, ILogger logger)
    {
        var logged = "";
        try
        {
            await foreach (var _ in _due.Reader.ReadAllAsync(_stopping.Token))
            {
                try
                {
                    await step(_stopping.Token);
                    logged = "";
                }
                catch (Exception error) when (
                    error is ControlPlaneException or StartException or CertificateException or IOException or UnauthorizedAccessException)
                {
                    if (logged != error.Message) Log.WillRetry(logger, what, error.Message);
                    logged = error.Message;
                    await Task.Delay(RetryDelay, time, _stopping.Token);
                    _due.Writer.TryWrite(true);
                }
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The process stops.
        }
    }
}
