namespace Gateway.FileSystem;

/// <summary>Limits and intervals of one volume's file system.</summary>
public sealed record FileTreeOptions
{
    /// <summary>Lists a kind of background work, such as "count files for quotas". Null only logs its errors.</summary>
    internal Func<string, LoopState>? AddLoop { get; init; }

    /// <summary>The uid that owns the root directory of a new volume.</summary>
    public uint RootOwner { get; init; }

    /// <summary>Whether every gateway that may take the volume over knows a format. Must not block.</summary>
    public Func<FormatNeed, bool> Allows { get; init; } = _ => true;

    /// <summary>Makes sure that no gateway without a feature can start. False while one is older.</summary>
    public Func<FormatNeed, CancellationToken, Task<bool>> TryRaiseFormatAsync { get; init; } = (_, _) => Task.FromResult(true);

    /// <summary>Memory for written data that is not durable yet, all files together. Writers wait beyond it.</summary>
    public long WriteBackBytesMax { get; init; } = 64L << 20;

    /// <summary>Empty buffers kept for the next writes.</summary>
    public long WriteBackRetainedBytes { get; init; } = 32L << 20;

    /// <summary>Share of <see cref="WriteBackBytesMax"/> that one file may hold.</summary>
    public long WriteBackBytesPerFileMax { get; init; } = 48L << 20;

    /// <summary>Slices written at the same time from the write-back buffer.</summary>
    public int SliceWritesMax { get; init; } = 8;

    /// <summary>A write waits this long for space in the write-back buffer before it fails as unavailable.</summary>
    public TimeSpan WriteBackTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Uncommitted writes are flushed after this time.</summary>
    public TimeSpan WriteBackIdle { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>A synchronous write up to this size is stored in the journal as an inline row.</summary>
    public int InlineBytesMax { get; init; } = 32 << 10;

    /// <summary>Inline data of a file moves into slices when the file has been idle this long.</summary>
    public TimeSpan SettleIdle { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Inline data of a file moves into slices, idle or not, when it exceeds this size.</summary>
    public int SettleBytes { get; init; } = 64 << 20;

    /// <summary>
    /// The limit on the inline data of a file. At the limit, its writes go into slices until some of that data has moved.
    /// </summary>
    public long InlineBytesPerFileMax { get; init; } = 128L << 20;

    /// <summary>The same for the volume, as last counted in the background. From half of it on, the data of all files moves.</summary>
    public long InlineBytesPerVolumeMax { get; init; } = 512L << 20;

    /// <summary>A merge rewrites at least this much before it pauses.</summary>
    internal long MergeBurstBytesMin { get; init; } = 32L << 20;

    /// <summary>Longer than the nodes keep a replaced slice (<c>ReplicationOptions.DiscardDelay</c>).</summary>
    internal TimeSpan MergePause { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Slices of a file that cleaning adds up at once. More take further passes over its extents.</summary>
    internal int CleanedSlicesMax { get; init; } = 128 << 10;

    /// <summary>Extents that each round searches for the waste of earlier versions.</summary>
    internal int SearchedExtentsMax { get; init; } = 1024;

    /// <summary>False where reads do not update access times.</summary>
    internal bool NotesAccessTimes { get; init; } = true;

    /// <summary>Access times are written this long after the read that caused the update.</summary>
    public TimeSpan AccessTimeDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Period of the background work; zero disables it (tests run it themselves).</summary>
    public TimeSpan BackgroundPeriod { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Limits on opens.</summary>
    public OpenTableOptions Opens { get; init; } = new();

    /// <summary>Hard links of one file.</summary>
    public int LinksMax { get; init; } = FileSystemLimits.LinksMax;
}
