namespace Gateway.Cluster.Reports;

/// <summary>A backup with its settings, but not its credentials. Scripts rely on the names.</summary>
internal sealed record BackupReport
{
    /// <summary>The name of the backup.</summary>
    public required string Name { get; init; }

    /// <summary>The path of a directory on the gateways, or s3://bucket/prefix.</summary>
    public required string Location { get; init; }

    /// <summary>The URL of the S3 server. Null for a directory, and for Amazon S3.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The region of the bucket; null if none was given.</summary>
    public string? Region { get; init; }

    /// <summary>How long earlier states can be restored.</summary>
    public long KeepSeconds { get; init; }

    /// <summary>The first state of so many months stays too.</summary>
    public int Monthly { get; init; }

    /// <summary>For how long nobody can delete what is kept; 0 for no lock.</summary>
    public long LockSeconds { get; init; }

    /// <summary>The most that each gateway sends; 0 for no limit.</summary>
    public long BytesPerSecond { get; init; }

    /// <summary>The age at which the backup is late.</summary>
    public long WarnAfterSeconds { get; init; }

    /// <summary>The volumes whose owners have reported. In the status of one gateway, those that it serves.</summary>
    public required IReadOnlyList<BackupProgress> Volumes { get; init; }

    /// <summary>The names of the other volumes.</summary>
    public required IReadOnlyList<string> UnknownVolumes { get; init; }

    /// <summary>The backup has all volumes as of this time. Null if one of them is not complete yet, or is unknown.</summary>
    public DateTimeOffset? CompleteAt =>
        UnknownVolumes.Count == 0 && Volumes.All(one => one.CompleteAt is not null) ? Volumes.Min(one => one.CompleteAt) : null;

    /// <summary>Joins the reports of all gateways. During a takeover two may report a volume, and the later state counts.</summary>
    public static IEnumerable<BackupReport> Merge(IEnumerable<BackupReport> reports) =>
        from same in reports.GroupBy(report => report.Name)
        let served = same.SelectMany(report => report.Volumes).OrderByDescending(one => one.CompleteAt).DistinctBy(one => one.Volume)
            .OrderBy(one => one.Volume, StringComparer.Ordinal).ToList()
        select same.First() with
        {
            Volumes = served,
            UnknownVolumes = [.. same.SelectMany(report => report.UnknownVolumes).Except(served.Select(one => one.Volume))],
        };

    /// <summary>Null if all gateways are too old to report backups.</summary>
    public static IReadOnlyList<BackupReport>? Gather(IReadOnlyList<StatusReport> gateways) =>
        gateways.All(one => one.Backups is null) ? null : [.. Merge(gateways.SelectMany(one => one.Backups ?? []))];
}

/// <summary>What is left of the restore of this cluster from a backup. Scripts rely on the names.</summary>
/// <param name="IsRehearsal">The site is not resumed: it is not backed up, and contacts nothing of the real site.</param>
/// <param name="Volumes">The volumes that still need the backup. In the status of one gateway, those that it serves.</param>
internal sealed record RestoredSiteReport(bool IsRehearsal, IReadOnlyList<RestoredVolumeReport> Volumes)
{
    /// <summary>Null if no gateway reports a restore.</summary>
    public static RestoredSiteReport? Gather(IReadOnlyList<StatusReport> gateways)
    {
        var sites = gateways.Select(one => one.RestoredSite).OfType<RestoredSiteReport>().ToList();
        var volumes = sites.SelectMany(site => site.Volumes).DistinctBy(one => one.Volume)
            .OrderBy(one => one.Volume, StringComparer.Ordinal);
        return sites.Count == 0 ? null : new(sites.Exists(site => site.IsRehearsal), [.. volumes]);
    }
}

/// <summary>A volume whose content is still being copied back.</summary>
/// <param name="Problem">Why the backup cannot be read at the moment; null if it can.</param>
internal sealed record RestoredVolumeReport(string Volume, string? Problem);
