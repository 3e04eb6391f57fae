namespace Gateway.FileSystem.Restores;

/// <summary>What a restore did, or would do.</summary>
/// <param name="Status">
/// Stale: the history does not reach back to the time. NoEntry: nothing had the path then. PathNotFound: the directory that is to get it
/// does not exist. Exists: the path of a copy is taken. InvalidArgument, NameTooLong: a path has an invalid name. NotPermitted: only
/// root may change the path of a served directory.
/// </param>
internal sealed record RestoreResult(FileStatus Status)
{
    /// <summary>The path that is restored, or that gets the copy.</summary>
    public string Path { get; init; } = "";

    /// <summary>The time of what is restored, in seconds since 1970.</summary>
    public long Second { get; init; }

    /// <summary>At this time the past shows what was there before. 0 if nothing was changed; otherwise the status may be any.</summary>
    public long Undo { get; init; }

    /// <summary>False if nothing had the path before.</summary>
    public bool Replaces { get; init; }

    /// <summary>With NoEntry: the path up to the first name that was missing then, or was no directory.</summary>
    public string Missing { get; init; } = "";

    public RestoreChanges Changes { get; init; } = new();
}

/// <summary>What is restored.</summary>
/// <param name="Path">From the root of the volume, with slashes.</param>
/// <param name="Second">The time to go back to; null for <paramref name="Snapshot"/>.</param>
/// <param name="To">The path of a copy; null to replace what has the path now.</param>
internal sealed record RestoreOrder(string Path, long? Second, string? Snapshot = null, string? To = null)
{
    /// <summary>Only finds out what would change.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>False if served directories must stay where they are.</summary>
    public bool IsByRoot { get; init; } = true;
}
