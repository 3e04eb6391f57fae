using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>The options of an <see cref="OwnerCore"/>. Durations are in nanoseconds.</summary>
public sealed record OwnerOptions
{
    /// <summary>The record as this owner's own compare-and-set left it.</summary>
    public required VolumeRecord Record { get; init; }

    /// <summary>The position up to which the host has applied committed entries; <c>default</c> for none.</summary>
    public required LogBase Applied { get; init; }

    public long HeartbeatNanoseconds { get; init; } = 250_000_000;

    /// <summary>Null for an owner that always asks for the full lease.</summary>
    public ShortLeaseOptions? ShortLease { get; init; }

    /// <summary>An idle owner tells the nodes about its last commit after this time, with an extra heartbeat.</summary>
    public long CommitNewsNanoseconds { get; init; } = 5_000_000;

    /// <summary>Members that a majority does not need get entries later, by <see cref="CommitNewsNanoseconds"/>.</summary>
    public bool MembersShareDisk { get; init; }

    /// <summary>A request that is not answered within this time is sent again.</summary>
    public long RetryNanoseconds { get; init; } = 500_000_000;

    /// <summary>How much two clocks may differ in speed, in thousandths (quorum-protocol.md §5.2).</summary>
    public int ClockDriftPermille { get; init; } = 10;

    /// <summary>How many bytes of recent entries are kept for slow nodes. Older ones are fetched from another member.</summary>
    public long RingBytesMax { get; init; } = 32 << 20;

    /// <summary>The most payload bytes that one node has not acknowledged.</summary>
    public long InFlightBytesMax { get; init; } = 8 << 20;

    /// <summary>The most payload bytes of one append request.</summary>
    public int AppendBytesMax { get; init; } = AppendRequest.BytesMax;

    /// <summary>The most entries of one append request.</summary>
    public int AppendEntriesMax { get; init; } = AppendRequest.EntriesMax;

    /// <summary>A learner that lacks no more payload than this may become a member (quorum-protocol.md §8.1).</summary>
    public long LearnerBehindBytesMax { get; init; } = 1 << 20;

    /// <summary>The most payload bytes of one fetch.</summary>
    public int FetchBytesMax { get; init; } = FetchRequest.DefaultBytesMax;
}
