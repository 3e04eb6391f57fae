using Gateway.Replication.Control;
using Gateway.Replication.Standby;
using Microsoft.Extensions.Logging;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Makes the volumes follow the machines that come and go. Runs in every gateway, and sleeps if there are no machines.</summary>
/// <remarks>Has its own loop. All progress is in the control plane, so any step may be interrupted.</remarks>
internal sealed class MachineUpkeep : IAsyncDisposable
{
    /// <summary>For what no watch reports: the state of nodes, and a volume that has become owned.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly string _gateway;
    private readonly KnownMachines _machines;
    private readonly Func<IEnumerable<(string Volume, VolumeLifecycle Lifecycle)>> _volumes;
    private readonly VolumePlacement _placement;
    private readonly MachineRemoval _removal;
    private readonly BackgroundLoop _loop;

    /// <param name="gateway">The name of this gateway, and so of its machine.</param>
    public MachineUpkeep(
        string gateway, IControlPlane control, KnownMachines machines, Func<IEnumerable<(string, VolumeLifecycle)>> volumes,
        BackgroundLoops loops, ILogger logger)
    {
        (_gateway, _machines, _volumes) = (gateway, machines, volumes);
        _placement = new VolumePlacement(control, logger);
        _removal = new MachineRemoval(control, machines.Etcd, loops.Time, logger);
        _loop = new BackgroundLoop("follow the machines of the cluster", loops, logger) { RetryMax = Period };
        machines.Changed += _loop.Wake;
        _loop.Start(Period, StepAsync);
    }

    public ValueTask DisposeAsync()
    {
        _machines.Changed -= _loop.Wake;
        return _loop.DisposeAsync();
    }

    private async Task StepAsync(CancellationToken cancellation)
    {
        if (_machines.View.Machines.Count == 0) return;

        foreach (var (volume, lifecycle) in _volumes())
        {
            if (lifecycle.Owned is { } owned) await _placement.PlaceAsync(volume, owned, _machines.View, cancellation);
        }

        await _placement.DropSurplusAsync(_gateway, _machines.View, cancellation);

        // A machine that deleted its own record could not know whether the others had carried on without it.
        if (_machines.View.Find(_gateway) is { State: MachineState.Member })
            await _removal.FinishAsync(_machines.View, _volumes().Select(volume => volume.Lifecycle.Status.Owner), cancellation);
    }
}
