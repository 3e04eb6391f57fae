using Gateway.Cluster.Records;
using Gateway.Network.Addresses;
using Gateway.Replication.Control;
using Gateway.Replication.Owner;
using Gateway.Replication.Standby;
using Microsoft.Extensions.Logging;

namespace Gateway.Hosting.Volumes;

/// <summary>
/// Publishes the load of this gateway's volumes, and hands one over when <see cref="BalanceRule"/> chooses it. Does nothing unless a
/// volume has a recorded address or a Service of its own.
/// </summary>
/// <remarks>Has its own loop, which begins with <see cref="Start"/>.</remarks>
internal sealed class VolumeBalancer(string gateway, IControlPlane control, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    private readonly PublishedLoads _loads = new(control);
    private Dictionary<string, LoadMeter> _meters = [];
    private BackgroundLoop? _loop;

    /// <summary>Returns the status of all volumes at this gateway.</summary>
    public required Func<IEnumerable<VolumeStatus>> Volumes { private get; init; }

    public required Func<AddressPlan> Plan { private get; init; }

    /// <summary>Returns true for a gateway whose machine is in maintenance, or is being removed.</summary>
    public required Func<string, bool> IsClosed { private get; init; }

    public required Func<BalanceMove, CancellationToken, Task<MoveOutcome>> Move { private get; init; }

    public static VolumeBalancer Start(GatewayParts parts, ILogger logger)
    {
        var balancer = new VolumeBalancer(parts.Options.Name, parts.Control, parts.Time, logger)
        {
            Volumes = () => parts.Volumes.Statuses,
            Plan = () => parts.Addresses.Plan,
            IsClosed = parts.Machines.IsReluctant,
            Move = (move, cancellation) =>
                parts.Volumes.Find(move.Volume)?.MoveOnceAsync(move.To, cancellation) ?? Task.FromResult(MoveOutcome.NotThere),
        };

        // A step ends a period of measurement, so one that has failed is not repeated early.
        balancer._loop = new BackgroundLoop("compare the load of the gateways", parts.Loops, logger) { Retries = false };
        balancer._loop.Start(Period, balancer.StepAsync, Timeout.InfiniteTimeSpan);
        return balancer;
    }

    public async ValueTask DisposeAsync()
    {
        if (_loop is not null) await _loop.DisposeAsync();
        await _loads.DisposeAsync();
    }

    /// <summary>Ends one period.</summary>
    internal async Task StepAsync(CancellationToken cancellation)
    {
        var (plan, volumes) = (Plan(), Volumes().ToList());
        var own = Measure(plan, volumes);
        var isPossible = volumes.Exists(volume => plan.MovesAlone(volume.Volume));
        var read = isPossible ? await control.ReadAsync(BalanceRecord.Key, cancellation) : null;
        if (!isPossible || BalanceRecord.Read(read) is not { On: true } record)
        {
            await _loads.WithdrawAsync();
            return;
        }

        await _loads.PublishAsync(own, cancellation);
        var gateways = await _loads.ListAsync(cancellation);
        var view = new BalanceView
        {
            Now = time.GetUtcNow(),
            LastMove = record.LastMove,
            Gateways = gateways,
            Owners = volumes.ToDictionary(volume => volume.Volume, volume => volume.Owner),
            Closed = [.. gateways.Select(load => load.Gateway).Where(IsClosed)],
        };
        if (BalanceRule.Choose(view) is not { } move || move.From != gateway) return;
        if (!await (record with { LastMove = view.Now }).TryReplaceAsync(control, read, cancellation)) return;

        Log.Balanced(logger, move.Volume, move.To, await Move(move, cancellation));
    }

    private static bool IsMovable(AddressPlan plan, VolumeStatus volume) => volume.Wanted is null && plan.MovesAlone(volume.Volume)
        && !plan.IsAtClusterAddress(volume.Volume) && !plan.Given.Any(address => address.Volumes.Contains(volume.Volume));

    private GatewayLoad Measure(AddressPlan plan, List<VolumeStatus> volumes)
    {
        var owned = volumes.FindAll(volume => volume.Role == "owner");
        _meters = owned.ToDictionary(
            volume => volume.Volume,
            volume => _meters.GetValueOrDefault(volume.Volume) is { } meter && meter.Epoch == volume.Epoch
                ? meter
                : new LoadMeter(volume.Epoch, time));
        foreach (var volume in owned) _meters[volume.Volume].Sample(volume.ReadBytes + volume.WrittenBytes, volume.CommitIndex);

        return new GatewayLoad(
            gateway,
            [.. owned.Select(volume => new VolumeLoad(volume.Volume, _meters[volume.Volume].BytesPerSecond, IsMovable(plan, volume)))],
            [.. volumes.Where(volume => volume.Role == "standby").Select(volume => volume.Volume).Where(plan.CanHold)]);
    }
}
