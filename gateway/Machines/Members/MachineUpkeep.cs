using System.Threading.Channels;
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

    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<bool> _wake = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private readonly string _gateway;
    private readonly KnownMachines _machines;
    private readonly Func<IEnumerable<(string Volume, VolumeLifecycle Lifecycle)>> _volumes;
    private readonly VolumePlacement _placement;
    private readonly MachineRemoval _removal;
    private readonly ILogger _logger;
    private readonly ITimer _ticks;
    private readonly Task _running;

    /// <param name="gateway">The name of this gateway, and so of its machine.</param>
    public MachineUpkeep(
        string gateway, IControlPlane control, KnownMachines machines, Func<IEnumerable<(string, VolumeLifecycle)>> volumes,
        TimeProvider time, ILogger logger)
    {
        (_gateway, _machines, _volumes, _logger) = (gateway, machines, volumes, logger);
        _placement = new VolumePlacement(control, logger);
        _removal = new MachineRemoval(control, machines.Etcd, time, logger);
        _ticks = time.CreateTimer(_ => Wake(), null, Period, Period);
        machines.Changed += Wake;
        _running = RunAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _machines.Changed -= Wake;
        await _ticks.DisposeAsync();
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private void Wake()
    {
        if (_machines.View.Machines.Count > 0) _wake.Writer.TryWrite(true);
    }

    private async Task RunAsync()
    {
        var told = "";
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                await _wake.Reader.ReadAsync(_stopping.Token);
                await StepAsync(_stopping.Token);
                told = "";
            }
            catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException)
            {
                // The gateway is stopping, or has just closed a volume.
            }
            catch (Exception error)
            {
                if (told != error.Message) Log.UpkeepFailed(_logger, error.Message, error is ControlPlaneException ? null : error);
                told = error.Message;
            }
        }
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
