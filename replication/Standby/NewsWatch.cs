using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Standby;

/// <summary>Watches the control plane for <see cref="VolumeNews"/> until that closes, and starts again after each failure.</summary>
internal sealed class NewsWatch(IControlPlane control, TimeProvider time, ILogger logger, CancellationToken closing)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    public async Task RunAsync(string prefix, Action<ControlView> note)
    {
        await Task.Yield();
        var isAway = false;
        while (!closing.IsCancellationRequested)
        {
            try
            {
                await foreach (var view in control.WatchAsync(prefix, closing))
                {
                    isAway = false;
                    note(view);
                }
            }
            catch (OperationCanceledException)
            {
                // Closing; the loop ends.
            }
            catch (ControlPlaneException failure)
            {
                if (!isAway) StandbyLog.ControlAway(logger, failure.Message);
                isAway = true;
                await PauseAsync();
            }
        }
    }

    private async Task PauseAsync()
    {
        try
        {
            await Task.Delay(RetryPause, time, closing);
        }
        catch (OperationCanceledException)
        {
            // Closing; the loop ends.
        }
    }
}
