using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Records;

/// <summary>
/// Follows the values under a prefix while the gateway runs. The last known values stay in use while the control plane is unreachable.
/// </summary>
/// <remarks>Has its own loop, which alone calls <c>learn</c>.</remarks>
internal sealed class ControlWatch : IAsyncDisposable
{
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(1);

    private readonly BackgroundLoop _loop;

    /// <param name="learn">
    /// Gets all values at the start and after every change. Called again if it throws. Cancelled when the watch ends.
    /// </param>
    /// <param name="logger">Gets one warning when the control plane stops responding.</param>
    public ControlWatch(
        IControlPlane control, string prefix, Func<ControlView, CancellationToken, Task> learn, BackgroundLoops loops, ILogger logger)
    {
        var name = prefix.Length == 0 ? "watch all records of the cluster" : $"watch the cluster's records of {prefix.TrimEnd('/')}";
        _loop = new BackgroundLoop(name, loops, logger) { RetryMax = RetryMax };
        _loop.Start(async stop =>
        {
            await foreach (var view in control.WatchAsync(prefix, stop))
            {
                await learn(view, stop);
                _loop.NoteSuccess();
            }

            return RetryMax;
        });
    }

    /// <summary>Wakes another loop at the start and after every change.</summary>
    public ControlWatch(IControlPlane control, string prefix, BackgroundLoop woken, BackgroundLoops loops, ILogger logger)
        : this(control, prefix, (_, _) => WakeAsync(woken), loops, logger)
    {
    }

    /// <summary>Cancels a running <c>learn</c> and ends the watch. Calling it twice does no harm.</summary>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private static Task WakeAsync(BackgroundLoop loop)
    {
        loop.Wake();
        return Task.CompletedTask;
    }
}
