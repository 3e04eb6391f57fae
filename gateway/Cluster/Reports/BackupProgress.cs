namespace Gateway.Cluster.Reports;

/// <summary>The backup of one volume, as its owner knows it. Scripts rely on the names.</summary>
internal sealed record BackupProgress
{
    public required string Volume { get; init; }

    /// <summary>The backup has everything that was acknowledged before this time. Null if it is not complete yet.</summary>
    public DateTimeOffset? CompleteAt { get; init; }

    /// <summary>
    /// That time, or else the adding of the backup, is more than <c>warnAfterSeconds</c> ago. Unless that setting was given, 30 minutes
    /// are enough if all backups of the volume fail.
    /// </summary>
    public bool IsLate { get; init; }

    /// <summary>The content that waited to be sent at the last point.</summary>
    public long UnsentBytes { get; init; }

    /// <summary>The content that cannot be sent, because the volume has no intact copy.</summary>
    public long LostBytes { get; init; }

    /// <summary>The number of directories whose content is not sent.</summary>
    public int LeftOutDirectories { get; init; }

    /// <summary>When the last check began. Null before the first.</summary>
    public DateTimeOffset? CheckedAt { get; init; }

    /// <summary>The missing or damaged objects that the last check of this owner found, except for the known ones.</summary>
    public int DamagedObjects { get; init; }

    /// <summary>Those that only earlier states need, and that the check before had found too. They raise no further alert.</summary>
    public int KnownDamagedObjects { get; init; }

    /// <summary>Some objects may not be locked for <c>lockSeconds</c> yet. A check locks them.</summary>
    public bool AreLocksPending { get; init; }

    /// <summary>Why nothing is sent at the moment; null if it works.</summary>
    public string? Problem { get; init; }

    /// <summary>The problem is that the location has no room.</summary>
    public bool IsFull { get; init; }

    /// <summary>Why the last check did not end; null if it did.</summary>
    public string? CheckProblem { get; init; }

    /// <summary>Another cluster has taken the backup over, and this one has stopped writing to it.</summary>
    public bool IsSuperseded { get; init; }
}
