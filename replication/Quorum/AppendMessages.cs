using Gateway.Replication.Journal;

namespace Gateway.Replication.Quorum;

/// <summary>Appends entries after a named one. Without entries it is a heartbeat (quorum-protocol.md §3).</summary>
public sealed class AppendRequest : NodeRequest
{
    /// <summary>The most payload bytes of one request, unless it has a single larger entry.</summary>
    public const int BytesMax = 1 << 20;

    /// <summary>The most entries of one request.</summary>
    public const int EntriesMax = 512;

    /// <summary>The entry before the first one in the request; (0, 0) for the start of the log.</summary>
    public required EntryId Previous { get; init; }

    /// <summary>Entries without gaps. Requests to several members share them, so they never change.</summary>
    public required ReadOnlyMemory<JournalEntry> Entries { get; init; }

    /// <summary>Everything up to here is committed.</summary>
    public required ulong CommitIndex { get; init; }

    /// <summary>Index of the EpochStart entry of this epoch.</summary>
    public required ulong EpochStartIndex { get; init; }

    /// <summary>The node's nonce as far as the owner knows it. A node leaves limbo only if this is its present nonce.</summary>
    public required ulong EchoNonce { get; init; }

    /// <summary>
    /// How much shorter than the full owner lease the lease is that this request asks for. So 0, which an earlier version implies, is the
    /// longest (quorum-protocol.md §5.3).
    /// </summary>
    public int LeaseCutMilliseconds { get; init; }
}

/// <summary>
/// Acknowledges an append. If the predecessor does not match, <see cref="Matched"/> is false. The owner then goes back to its last
/// entry that is beyond <see cref="Position"/> neither in index nor in epoch. So it needs one round trip for each epoch in which the
/// logs differ.
/// </summary>
public sealed class AppendReply : NodeReply
{
    public required bool Matched { get; init; }

    /// <summary>If matched: the last entry up to which the log durably equals the owner's. Otherwise: where to go back to.</summary>
    public required EntryId Position { get; init; }
}
