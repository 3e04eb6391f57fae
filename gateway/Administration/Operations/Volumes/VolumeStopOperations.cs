using Gateway.Cluster.Records;
using Gateway.Hosting;

namespace Gateway.Administration.Operations.Volumes;

/// <summary>Closes volumes to clients, and opens them again. Both can be repeated.</summary>
internal sealed class VolumeStopOperations(GatewayParts gateway)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    /// <summary>Completes when this gateway admits no client to the volume.</summary>
    /// <param name="force">Stops it even if clients use it, or if that is unknown.</param>
    public async Task StopAsync(string volume, bool force, CancellationToken cancellation)
    {
        await gateway.Volumes.RequireAsync(volume, cancellation);
        await gateway.Formats.RequireAsync(StoppedVolumes.Need, cancellation);
        if (!force && gateway.Volumes.DescribeUse(volume) is { } use) throw OperationException.Conflict($"{use}; --force stops it anyway");

        await SetAsync(volume, isStopped: true, cancellation);
    }

    /// <summary>Completes when the exports and shares of the volume are in effect again at this gateway.</summary>
    public async Task StartAsync(string volume, CancellationToken cancellation)
    {
        await gateway.Volumes.RequireAsync(volume, cancellation);
        await SetAsync(volume, isStopped: false, cancellation);
    }

    // Only the watch of the control plane changes the server, so that concurrent requests take effect in one order everywhere.
    private async Task SetAsync(string volume, bool isStopped, CancellationToken cancellation)
    {
        await StoppedVolumes.SetAsync(gateway.Control, volume, isStopped, cancellation);
        var began = gateway.Time.GetTimestamp();
        while (gateway.Server.IsStopped(volume) != isStopped)
        {
            if (gateway.Time.GetElapsedTime(began) > WaitMax)
                throw new OperationException(ErrorCode.Unavailable, $"the change of volume {volume} is not in effect yet; try again");

            await Task.Delay(Pause, gateway.Time, cancellation);
        }
    }
}
