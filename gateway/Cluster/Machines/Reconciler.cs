using Gateway.Cluster.Records;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines;

/// <summary>
/// Runs a step that brings something in line with the control plane: when values under a prefix change, at an interval, and soon after
/// the step has failed.
/// </summary>
/// <remarks>Has its own loop, which alone runs the step.</remarks>
internal sealed class Reconciler : IAsyncDisposable
{
    private readonly BackgroundLoop _loop;
    private readonly ControlWatch _watch;

    /// <param name="what">Completes "Cannot" in the log.</param>
    public Reconciler(
        string what, IControlPlane control, string prefix, TimeSpan interval, Func<CancellationToken, Task> step, BackgroundLoops loops,
        ILogger logger)
    {
        _loop = new BackgroundLoop(what, loops, logger) { RetryMax = TimeSpan.FromSeconds(2) };
        _loop.Start(interval, step, Timeout.InfiniteTimeSpan);
        _watch = new ControlWatch(control, prefix, _loop, loops, logger);
    }

    public async ValueTask DisposeAsync()
    {
        await _watch.DisposeAsync();
        await _loop.DisposeAsync();
    }
}
