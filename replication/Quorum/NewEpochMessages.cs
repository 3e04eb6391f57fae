using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>Asks a node to promise that it obeys no lower epoch, and to report what it has (quorum-protocol.md §3).</summary>
public sealed class NewEpochRequest : NodeRequest;

/// <summary>
/// The durable promise, and the testimony of what the node has. The testimony needs no list of epoch starts to find where logs differ:
/// see <see cref="AppendReply"/>.
/// </summary>
public sealed class NewEpochReply : NodeReply
{
    public required EntryId Last { get; init; }

    public required LogBase Base { get; init; }

    /// <summary>Everything up to here is known to be committed.</summary>
    public required ulong CommitHint { get; init; }

    /// <summary>Entries whose data is lost but whose index and epoch are known, in ascending order.</summary>
    public required IReadOnlyList<EntryId> Damaged { get; init; }

    /// <summary>
    /// The full owner lease minus what is left of the longest that the node may have granted, in nanoseconds of its own clock. Without
    /// short leases, this is the time since the last heartbeat. A restarted node counts from its start.
    /// </summary>
    public required long LeaseAgeNanoseconds { get; init; }

    /// <summary>The highest epoch of which this copy may have accepted a heartbeat.</summary>
    public required ulong HeartbeatEpoch { get; init; }

    /// <summary>The highest epoch whose owner released its lease.</summary>
    public required ulong ReleasedEpoch { get; init; }
}
