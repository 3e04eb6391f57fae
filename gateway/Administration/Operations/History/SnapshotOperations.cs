using Gateway.Cluster.Reports;
using Gateway.FileSystem;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Trees;
using Gateway.Hosting;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store.History;

namespace Gateway.Administration.Operations.History;

/// <summary>Takes, lists, schedules and deletes the snapshots of volumes that this gateway serves.</summary>
internal sealed class SnapshotOperations(GatewayParts gateway)
{
    private const int ScheduledMax = Snapshot.CountMax / 2;

    public async Task AddAsync(string volume, string name, CancellationToken cancellation)
    {
        var snapshots = await FindAsync(volume, cancellation);
        if (SnapshotName.Check(name) is { } problem) throw OperationException.Invalid(problem);

        var (status, naming) = await snapshots.TakeAsync(name, SnapshotKind.Manual);
        HistoryErrors.RequireChanged(volume, status);
        if (naming == NamingOutcome.NoHistory) throw HistoryErrors.Disabled(volume);
        if (naming == NamingOutcome.Exists) throw OperationException.AlreadyExists("snapshot", name);
        if (naming == NamingOutcome.TooMany) throw OperationException.LimitExceeded(Snapshot.CountMax, "snapshots");
    }

    /// <summary>Oldest first.</summary>
    public async Task<SnapshotList> ListAsync(string volume, CancellationToken cancellation)
    {
        var snapshots = await FindAsync(volume, cancellation);
        var bytes = snapshots.CountBytes();
        var reports = snapshots.List().ConvertAll(one =>
            new SnapshotReport(one.Name, DateTimeOffset.FromUnixTimeSeconds(one.Second), bytes.Alone.GetValueOrDefault(one.Name)));
        return new SnapshotList(reports, bytes.Named);
    }

    public async Task RemoveAsync(string volume, string name, CancellationToken cancellation)
    {
        var status = await (await FindAsync(volume, cancellation)).DeleteAsync(name);
        if (status == FileStatus.NoEntry) throw OperationException.NotFound("snapshot", name);
        HistoryErrors.RequireChanged(volume, status);
    }

    public async Task<ScheduleReport> GetScheduleAsync(string volume, CancellationToken cancellation) =>
        ScheduleOf(await FindAsync(volume, cancellation));

    /// <returns>The schedule that is now in effect.</returns>
    public async Task<ScheduleReport> SetScheduleAsync(string volume, ScheduleReport wanted, CancellationToken cancellation)
    {
        var snapshots = await FindAsync(volume, cancellation);
        if (wanted.Hourly + wanted.Daily + wanted.Weekly + wanted.Monthly > ScheduledMax)
            throw OperationException.Invalid($"a schedule can keep at most {ScheduledMax} snapshots");

        var schedule = new SnapshotSchedule(wanted.Hourly, wanted.Daily, wanted.Weekly, wanted.Monthly);
        HistoryErrors.RequireChanged(volume, await snapshots.SetScheduleAsync(schedule));
        return ScheduleOf(snapshots);
    }

    private static ScheduleReport ScheduleOf(TreeSnapshots snapshots)
    {
        var kept = snapshots.GetSchedule();
        return new ScheduleReport(kept.Hourly, kept.Daily, kept.Weekly, kept.Monthly);
    }

    private async Task<TreeSnapshots> FindAsync(string volume, CancellationToken cancellation) =>
        (await OwnedFiles.RequireAsync(gateway, volume, cancellation)).Tree.History!.Snapshots;
}
