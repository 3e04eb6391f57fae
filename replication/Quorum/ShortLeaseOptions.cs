namespace Gateway.Replication.Quorum;

/// <summary>When an owner shortens its lease, and to what length (quorum-protocol.md §5.3). No value affects safety.</summary>
public sealed record ShortLeaseOptions
{
    public int LeaseMilliseconds { get; init; } = 400;

    /// <summary>The time between two renewals.</summary>
    public long RenewalNanoseconds { get; init; } = 100_000_000;

    /// <summary>How long clients count as active after <see cref="OwnerCore.NoteActivity"/>.</summary>
    public long ActiveNanoseconds { get; init; } = 10_000_000_000;

    /// <summary>How long renewals must have been punctual after clients became active.</summary>
    public long ProbationNanoseconds { get; init; } = 1_000_000_000;

    /// <summary>A renewal is late when no majority has confirmed it this long after it was due.</summary>
    public long LateNanoseconds { get; init; } = 50_000_000;

    /// <summary>A late renewal keeps the full lease in effect for this multiple of its delay. The times of several add up.</summary>
    public int PenaltyFactor { get; init; } = 40;

    public long PenaltyNanosecondsMax { get; init; } = 30_000_000_000;
}
