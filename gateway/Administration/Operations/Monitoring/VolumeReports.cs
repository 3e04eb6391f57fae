using Gateway.Cluster.Machines.Failures;
using Gateway.Cluster.Reports;
using Gateway.Hosting;
using Gateway.Hosting.Serving;
using Gateway.Replication.Owner;

namespace Gateway.Administration.Operations.Monitoring;

/// <summary>Reports the volumes as this gateway sees them, and whether it could serve them.</summary>
internal sealed class VolumeReports(GatewayParts gateway)
{
    public IReadOnlyList<VolumeReport> List() =>
    [
        .. gateway.Statuses.Select(status => NodeFailures.LimitJournal(status.ToReport()) with
        {
            Obstacle = FindObstacle(status),
            Address = gateway.Volumes.Places.Of(status)?.ToString(),
            Exports = gateway.Server.PathsOf(status.Volume),
            ClosedExports = gateway.Volumes.Places.Of(status) is { } place
                ? [.. gateway.Server.PathsOf(status.Volume).Except(gateway.Server.PathsOf(status.Volume, place))]
                : null,
            ProtectedExports = MountCommand.ListProtected(gateway.Server, status.Volume),
            HasPortmap = status.Role == "owner" ? gateway.Server.Protocols?.IsInPortmap : null,
            IsStopped = gateway.Server.IsStopped(status.Volume),
        }),
    ];

    private string? FindObstacle(VolumeStatus status) =>
        !gateway.Addresses.Plan.CanHold(status.Volume) ? "cannot hold the service address"
        : status.Role != "owner" && gateway.DiskWatch.Failed.Any(disk => !disk.IsAdded) ? "cannot use its data disk"
        : status.Role == "standby" && gateway.Volumes.Find(status.Volume) is { IsCaughtUp: false } ? "is not ready to take over yet"
        : null;
}
