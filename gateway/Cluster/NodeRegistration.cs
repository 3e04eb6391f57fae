using Gateway.Replication.Control;
using Gateway.Replication.Disks;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster;

/// <summary>Registers a running node and its version as soon as the control plane responds. The node already serves meanwhile.</summary>
internal sealed class NodeRegistration : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _registering;

    public NodeRegistration(ClusterControl control, string node, NodeRecord record, string directory, TimeProvider time, ILogger logger)
    {
        (_time, _logger) = (time, logger);
        _registering = RegisterAsync(control.Plane, node, record, VersionRecord.Own with { Encrypted = DiskEncryption.Covers(directory) });
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _registering;
        _stopping.Dispose();
    }

    private async Task RegisterAsync(IControlPlane control, string node, NodeRecord record, VersionRecord version)
    {
        var (registry, waits, isRegistered) = (new NodeRegistry(control, _logger), false, false);
        try
        {
            while (true)
            {
                try
                {
                    // The address comes first: a control plane that is full must not keep an upgraded node from being found.
                    if (!isRegistered) await registry.RegisterAsync(node, known => record with { Zone = known.Zone }, _stopping.Token);
                    isRegistered = true;
                    await version.PublishAsync(control, VersionRecord.NodePrefix + node, _stopping.Token);
                    return;
                }
                catch (Exception error) when (error is ControlPlaneException or StartException)
                {
                    if (!waits) Log.WaitsForControlPlane(_logger, error.Message);
                    waits = true;
                }

                await Task.Delay(RetryDelay, _time, _stopping.Token);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The node ended before it was registered.
        }
    }
}
