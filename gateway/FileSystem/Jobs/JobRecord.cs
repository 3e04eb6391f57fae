using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Jobs;

/// <summary>What the volume keeps about a job, also after its end (ADR 60). The names of the properties are stored.</summary>
/// <param name="Key">Tells the jobs of one kind apart. It follows from the row that says what the job is to do.</param>
/// <param name="Path">Empty for the verification of a whole volume.</param>
internal sealed record JobRecord(JobKind Kind, long Key, string Path)
{
    /// <summary>Counts the jobs of the volume. It is 0 until the job has begun.</summary>
    public long Id { get; init; }

    /// <summary>A random text by which the client that has asked for the job finds it.</summary>
    public string? Tag { get; init; }

    public JobState State { get; init; }

    /// <summary>Why it has failed. It names no path.</summary>
    public string? Problem { get; init; }

    public DateTimeOffset Began { get; init; }

    public DateTimeOffset? Ended { get; init; }

    /// <summary>History shows the state before the job at this second; 0 if it cannot be undone.</summary>
    public long Undo { get; init; }

    /// <summary>Of a change of permissions: those whose entries the undo restores. Null for all.</summary>
    public Trustee[]? UndoOnly { get; init; }

    /// <summary>Bytes for a verification, and else names.</summary>
    public long Done { get; init; }

    /// <summary>0 until it is counted.</summary>
    public long Total { get; init; }

    /// <summary>How long it has run, on all owners together.</summary>
    public double Seconds { get; init; }

    /// <summary>JSON that only its kind reads: a position, or a result.</summary>
    public string? Detail { get; init; }

    public bool IsActive() => State is JobState.Running or JobState.Cancelling;

    /// <summary>By the mean rate so far. Null while that says little, and during the last steps, which are not counted.</summary>
    public long? EstimateSecondsLeft() => State == JobState.Running && Seconds >= 1 && Done > Total / 1000 && Done < Total
        ? (long)Math.Ceiling(Seconds / Done * (Total - Done))
        : null;
}

/// <summary>The numbers are stored.</summary>
internal enum JobKind
{
    Restore = 0,
    Permissions = 1,

    /// <summary>Fills a new claim from its source.</summary>
    Copy = 2,
    Verify = 3,
}

/// <summary>The numbers are stored.</summary>
internal enum JobState
{
    Running = 0,
    Cancelling = 1,
    Done = 2,
    Failed = 3,
    Cancelled = 4,

    /// <summary>An earlier version has ended it, and left no result.</summary>
    Unknown = 5,
}
