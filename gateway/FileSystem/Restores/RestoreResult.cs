using System.Text.Json;
using Gateway.FileSystem.Jobs;

namespace Gateway.FileSystem.Restores;

/// <summary>What a restore did, or would do.</summary>
/// <param name="Status">
/// Stale: the history does not reach back to the time. NoEntry: the path did not exist then. PathNotFound: the target directory does not
/// exist. Exists: the target path of a copy already exists. InvalidArgument, NameTooLong: a path has an invalid name. NotPermitted: only
/// root may change the path of a served directory. AccessDenied, QuotaExceeded: see <see cref="RestoreOrder.OnBehalfOf"/>.
/// SharingViolation: that user could not replace a file that is open. CannotDelete: the restore would replace claims.
/// </param>
internal sealed record RestoreResult(FileStatus Status)
{
    /// <summary>The path that is restored, or the target path of a copy.</summary>
    public string Path { get; init; } = "";

    /// <summary>The time of the restored version, in seconds since 1970.</summary>
    public long Second { get; init; }

    /// <summary>
    /// The time at which history shows the state before the restore. 0 if nothing was changed. It may be set with any status.
    /// </summary>
    public long Undo { get; init; }

    /// <summary>False if the path did not exist before.</summary>
    public bool Replaces { get; init; }

    /// <summary>With NoEntry: the path up to the first name that was missing then, or was not a directory.</summary>
    public string Missing { get; init; } = "";

    public RestoreChanges Changes { get; init; } = new();

    /// <summary>With InputOutput: why the backup cannot be read.</summary>
    public string? Problem { get; init; }

    /// <summary>False if nothing was changed, or if a backup was restored into a volume without history.</summary>
    public bool CanBeUndone { get; init; }
}

/// <summary>What the record of a job keeps about a restore. The names of the properties are stored.</summary>
internal sealed record RestoreSummary(long Second, bool Replaces, bool KeepsPermissions, long Files = 0)
{
    /// <summary>The short id of the point, if it reads a backup.</summary>
    public string? Point { get; init; }

    /// <inheritdoc cref="RestoreChanges.Absent"/>
    public long Absent { get; init; }

    /// <inheritdoc cref="RestoreChanges.Dropped"/>
    public long Dropped { get; init; }

    public static RestoreSummary Of(JobRecord job) => JsonSerializer.Deserialize<RestoreSummary>(job.Detail!, JsonSerializerOptions.Web)!;

    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);
}

/// <summary>A request to restore a path.</summary>
/// <param name="Path">From the root of the volume, with slashes.</param>
/// <param name="Second">The time to go back to; null for <paramref name="Snapshot"/>.</param>
/// <param name="To">The target path of a copy; null to restore in place.</param>
internal sealed record RestoreOrder(string Path, long? Second, string? Snapshot = null, string? To = null)
{
    /// <inheritdoc cref="JobRecord.Tag"/>
    public string? Tag { get; init; }

    /// <summary>The source instead of the history. The caller disposes it.</summary>
    public IBackedUpFiles? Backup { get; init; }

    /// <summary>Counts a dry run against the quotas; null for none.</summary>
    public RestoreGrowth? Growth { get; init; }

    /// <summary>Only reports what would change.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>False if served directories must stay where they are.</summary>
    public bool IsByRoot { get; init; } = true;

    /// <inheritdoc cref="RestoreJob.KeepsPermissions"/>
    /// <remarks>A restore that is not <see cref="IsByRoot"/> always keeps them.</remarks>
    public bool KeepsPermissions { get; init; }

    /// <summary>The user whose permissions and quotas limit the restore; null for no limit. Not with <see cref="IsByRoot"/>.</summary>
    public Caller? OnBehalfOf { get; init; }
}
