using Gateway.Cluster.Machines.Members;
using Gateway.Cluster.Records;
using Gateway.Hosting;
using Gateway.Replication.Control;
using Microsoft.Extensions.Logging;

namespace Gateway.Kubernetes.Services;

/// <summary>Follows what this gateway writes into the slices of its volumes: its epoch, and the nodes in use. Any thread.</summary>
internal sealed class VolumeOwnership : IAsyncDisposable
{
    private readonly GatewayParts _gateway;
    private readonly ControlWatch _records;
    private volatile string _nodes = "";

    public VolumeOwnership(GatewayParts gateway, ILogger logger)
    {
        _gateway = gateway;
        _records = new ControlWatch(gateway.Control, VolumeRecords.Prefix, LearnAsync, gateway.Loops, logger);
        gateway.Server.SharesChanged += Notify;
    }

    /// <summary>Handlers must not block or throw.</summary>
    public event Action? Changed;

    public ValueTask DisposeAsync()
    {
        _gateway.Server.SharesChanged -= Notify;
        return _records.DisposeAsync();
    }

    /// <summary>Null unless this gateway serves the volume.</summary>
    public async Task<SliceOwner?> ConfirmAsync(string volume, CancellationToken stop) =>
        await _gateway.Server.ServesAsync(volume, stop) && _gateway.Volumes.Find(volume)?.Owned is { } owned
            ? new SliceOwner(owned.Epoch, _nodes)
            : null;

    private Task LearnAsync(ControlView view, CancellationToken cancellation)
    {
        var nodes = MachineView.ReadVolumes(view).Values.SelectMany(MachineView.NodesOf).Distinct();
        _nodes = string.Join(',', nodes.Order(StringComparer.Ordinal));
        Notify();
        return Task.CompletedTask;
    }

    private void Notify() => Changed?.Invoke();
}
