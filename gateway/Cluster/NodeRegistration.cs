using Gateway.Replication.Control;
using Gateway.Sockets;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster;

/// <summary>Registers a running node as soon as the control plane responds. The node already serves meanwhile.</summary>
internal sealed class NodeRegistration : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _registering;

    public NodeRegistration(ClusterControl control, string node, HostPort address, bool witness, TimeProvider time, ILogger logger)
    {
        (_time, _logger) = (time, logger);
        _registering = RegisterAsync(new NodeRegistry(control.Plane, logger), node, address, witness);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _registering;
        _stopping.Dispose();
    }

    private async Task RegisterAsync(NodeRegistry registry, string node, HostPort address, bool witness)
    {
        var waits = false;
        try
        {
            while (true)
            {
                try
                {
                    await registry.RegisterAsync(node, address, witness, _stopping.Token);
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
