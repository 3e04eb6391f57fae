using Gateway.Cluster.Alerts;
using Gateway.Cluster.Backups;
using Gateway.Cluster.Reports;
using Gateway.Telemetry.Metrics;

namespace Gateway.Hosting.Monitoring;

/// <summary>The backups as this gateway knows them, for the status and the metrics. It reads only memory.</summary>
internal static class BackupReports
{
    public static List<BackupReport> List(GatewayParts gateway) => [.. gateway.Backups.Backups.Select(backup => Describe(gateway, backup))];

    public static BackupReport Describe(GatewayParts gateway, BackupEntry backup) => Describe(
        backup, gateway.Backups.ProgressOf(backup), gateway.Volumes.Lifecycles.Select(one => one.Volume), gateway.Time.GetUtcNow());

    /// <param name="volumes">The names of all volumes, also of those that are not served here.</param>
    public static BackupReport Describe(
        BackupEntry backup, IReadOnlyList<BackupProgress> served, IEnumerable<string> volumes, DateTimeOffset now) => new()
        {
            Name = backup.Name,
            Location = backup.Place.Location,
            Endpoint = backup.Place.Endpoint,
            Region = backup.Place.Region,
            KeepSeconds = backup.KeepSeconds,
            Monthly = backup.Months,
            LockSeconds = backup.LockSeconds,
            BytesPerSecond = backup.BytesPerSecond,
            WarnAfterSeconds = (long)backup.WarnAfter().TotalSeconds,
            Volumes = [.. served.Select(one => one with { IsLate = IsLate(backup, one, now) })],
            UnknownVolumes = [.. volumes.Except(served.Select(one => one.Volume)).Order(StringComparer.Ordinal)],
        };

    /// <summary>Null unless the site is a rehearsal, or a volume that is served here needs the backup.</summary>
    public static RestoredSiteReport? DescribeRestore(RestoredVolumes restored)
    {
        var volumes = restored.Filling.Select(one => new RestoredVolumeReport(one.Volume, one.Problem))
            .OrderBy(one => one.Volume, StringComparer.Ordinal).ToList();
        var site = new RestoredSiteReport(restored.IsRehearsal, volumes);
        return site.IsRehearsal || volumes.Count > 0 ? site : null;
    }

    public static IEnumerable<BackupReading> ToReadings(IEnumerable<BackupReport> backups) =>
        from backup in backups
        from volume in backup.Volumes
        select new BackupReading(backup.Name, volume.Volume)
        {
            CompleteAt = volume.CompleteAt,
            CheckedAt = volume.CheckedAt,
            UnsentBytes = volume.UnsentBytes,
            LostBytes = volume.LostBytes,
            DamagedObjects = volume.DamagedObjects,
            IsLate = volume.IsLate,
            IsFailing = (volume.Problem ?? volume.CheckProblem) is not null,
        };

    // By the alert's own rule, so that the two cannot disagree.
    private static bool IsLate(BackupEntry backup, BackupProgress progress, DateTimeOffset now) =>
        BackupAlerts.Find(backup, progress, now).Any(alert => alert.Rule == AlertRule.BackupLate.Name);
}
