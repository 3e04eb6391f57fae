using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>
/// Reads committed entries for a standby, and asks what the node has heard of the owner. Belongs to no epoch and changes no promise
/// (quorum-protocol.md §7).
/// </summary>
public sealed class TailRequest : NodeRequest
{
    /// <summary>The highest permitted <see cref="BytesMax"/>.</summary>
    public const int BytesMaxLimit = 1 << 20;

    /// <summary>The longest wait in milliseconds. The reply also reports about the owner, and that report must not be older.</summary>
    public const int WaitMillisecondsMax = 1000;

    /// <summary>A <see cref="FromIndex"/> that asks for no entries, only for the report about the owner.</summary>
    public const ulong NoEntries = ulong.MaxValue;

    /// <summary>The index of the first requested entry; <see cref="NoEntries"/> for none.</summary>
    public required ulong FromIndex { get; init; }

    /// <summary>The node stops after this many payload bytes, but returns at least one entry if it has one.</summary>
    public required int BytesMax { get; init; }

    /// <summary>How long the node may hold the request while it has nothing new; 0 for a reply at once.</summary>
    public int WaitMilliseconds { get; init; }

    /// <summary>The node replies at once if it knows of a release with a higher epoch.</summary>
    public ulong KnownReleasedEpoch { get; init; }

    /// <summary>Asks for <see cref="TailReply.LeaseAgeNanoseconds"/>, which a standby of an earlier version could not decode.</summary>
    public bool WantsLeaseAge { get; init; }
}

/// <summary>The reply to a <see cref="TailRequest"/>: committed entries, and when the node last heard an owner.</summary>
public sealed class TailReply : NodeReply
{
    public required ulong FromIndex { get; init; }

    public required ReadOnlyMemory<JournalEntry> Entries { get; init; }

    /// <summary>
    /// The state of the index after the last returned entry. <see cref="EntryPresence.Present"/> when the reply ended because of its size
    /// or at the commit hint.
    /// </summary>
    public required EntryPresence Next { get; init; }

    public required LogBase Base { get; init; }

    /// <summary>Everything up to here is known to be committed.</summary>
    public required ulong CommitHint { get; init; }

    /// <summary>How long ago the node last heard an owner, in nanoseconds of its clock. A restarted node counts from its start.</summary>
    public required long SinceHeartbeatNanoseconds { get; init; }

    /// <summary>See <see cref="NewEpochReply.LeaseAgeNanoseconds"/>. Null if not requested, or from an older node.</summary>
    public long? LeaseAgeNanoseconds { get; init; }

    /// <inheritdoc cref="NewEpochReply.HeartbeatEpoch"/>
    public required ulong HeartbeatEpoch { get; init; }

    /// <inheritdoc cref="NewEpochReply.ReleasedEpoch"/>
    public required ulong ReleasedEpoch { get; init; }
}
