using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Standby;

/// <summary>
/// Runs the server of a volume. If the server fails, this is logged and the volume is given up, but the process continues.
/// </summary>
internal sealed class GuardedServer(IVolumeServer server, string volume, TimeSpan stopTimeout, TimeProvider time, ILogger logger)
{
    /// <summary>Why the last start failed, for display; null when it succeeded.</summary>
    public string? Problem { get; private set; }

    /// <summary>True when the server answers clients.</summary>
    public async Task<bool> StartAsync(Owner.OwnedVolume owned, CancellationToken cancellation)
    {
        try
        {
            await Task.Yield();
            await server.StartAsync(owned, cancellation);
            Problem = null;
            return true;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return false;
        }
        catch (VolumeServerException refusal)
        {
            Problem = refusal.Message;
            StandbyLog.ServerRefused(logger, volume, refusal.Message);
            return false;
        }
#pragma warning disable CA1031 // The volume is given up, and another gateway may be able to serve it.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Problem = failure.Message;
            StandbyLog.ServerFailed(logger, volume, failure);
            return false;
        }
    }

    /// <summary>True when everything that was buffered has been flushed.</summary>
    public async Task<bool> StopAsync(ServerStop reason)
    {
        using var timeout = new CancellationTokenSource(stopTimeout, time);
        try
        {
            return await server.StopAsync(reason, timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            return false;
        }
#pragma warning disable CA1031 // The volume must be given up, whatever its server does.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            StandbyLog.ServerFailed(logger, volume, failure);
            return false;
        }
    }
}
