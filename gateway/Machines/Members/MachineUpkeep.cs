using Gateway.Replication.Control;
using Gateway.Replication.Standby;
using Microsoft.Extensions.Logging;

namespace Gateway.Machines.Members;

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
    private readonly ILogger _logger;
    private readonly StepLoop _loop;
    private string _logged = "";

    /// <param name="gateway">The name of this gateway, and so of its machine.</param>
    public MachineUpkeep(
        string gateway, IControlPlane control, KnownMachines machines, Func<IEnumerable<(string, VolumeLifecycle)>> volumes,
        TimeProvider time, ILogger logger)
    {
        (_gateway, _machines, _volumes, _logger) = (gateway, machines, volumes, logger);
        _placement = new VolumePlacement(control, logger);
        _removal = new MachineRemoval(control, machines.Etcd, time, logger);
        _loop = new StepLoop(time);
        machines.Changed += _loop.Wake;
        _loop.Start(TryStepAsync);
    }

    public ValueTask DisposeAsync()
    {
        _machines.Changed -= _loop.Wake;
        return _loop.DisposeAsync();
    }

    private async Task<TimeSpan> TryStepAsync(CancellationToken stop)
    {
        try
        {
            if (_machines.View.Machines.Count > 0) await StepAsync(stop);
            _logged = "";
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
        {
            // The gateway is stopping, or has just closed a volume.
        }
        catch (Exception error)
        {
            if (_logged != error.Message) Log.UpkeepFailed(_logger, error.Message, error is ControlPlaneException ? null : error);
            _logged = error.Message;
        }

        return Period;
    }

    private async Task StepAsync(CancellationToken cancellation)
    {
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
