using Gateway.Cluster.Backups;

namespace Gateway.Administration.Operations.Backups;

/// <summary>A backup with its settings. Scripts rely on the names.</summary>
/// <param name="Volumes">Those that are served. Their owners report them.</param>
internal sealed record BackupReport(
    string Name, string Location, string? Endpoint, string? Region, long KeepSeconds, int Months, long LockSeconds, long BytesPerSecond,
    long WarnAfterSeconds, IReadOnlyList<BackupProgress> Volumes)
{
    /// <summary>The volumes that no gateway has reported.</summary>
    public IReadOnlyList<string> UnknownVolumes { get; init; } = [];

    /// <summary>The backup has all volumes as of this time. Null if one of them has no whole point, or is unknown.</summary>
    public DateTimeOffset? CompleteAt =>
        UnknownVolumes.Count == 0 && Volumes.All(one => one.CompleteAt is not null) ? Volumes.Min(one => one.CompleteAt) : null;

    public static BackupReport Of(BackupEntry backup, IReadOnlyList<BackupProgress> served, IEnumerable<string> volumes) => new(
        backup.Name, backup.Place.Location, backup.Place.Endpoint, backup.Place.Region, backup.KeepSeconds, backup.Months,
        backup.LockSeconds,
        backup.BytesPerSecond, (long)backup.WarnAfter().TotalSeconds, served)
    {
        UnknownVolumes = [.. volumes.Except(served.Select(one => one.Volume))],
    };

    /// <summary>Joins the reports of all gateways.</summary>
    public static IEnumerable<BackupReport> Merge(IEnumerable<BackupReport> reports) =>
        from same in reports.GroupBy(report => report.Name)
        let served = same.SelectMany(report => report.Volumes).DistinctBy(one => one.Volume)
            .OrderBy(one => one.Volume, StringComparer.Ordinal).ToList()
        select same.First() with
        {
            Volumes = served,
            UnknownVolumes = [.. same.SelectMany(report => report.UnknownVolumes).Except(served.Select(one => one.Volume))],
        };
}

/// <param name="RecoveryKey">Without it, the backup cannot be read.</param>
internal sealed record AddedBackup(BackupReport Backup, string RecoveryKey);

internal sealed record RecoveryKeyReport(string RecoveryKey);

/// <summary>The result of a check of one volume's backup.</summary>
/// <param name="Damaged">The first of the objects that are missing, cut or altered.</param>
/// <param name="HasRebuilt">The metadata was rebuilt from the backup alone. That needs space in the data directory.</param>
internal sealed record BackupCheckReport(
    string Volume, long StoredBytes, long ReadBytes, bool HasRebuilt, int DamagedObjects, IReadOnlyList<string> Damaged);
