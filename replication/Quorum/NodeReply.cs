using Gateway.Replication.Disks;

namespace Gateway.Replication.Quorum;

/// <summary>The result of a request to a node.</summary>
public enum NodeStatus : byte
{
    Ok = 1,

    /// <summary>The node has promised a higher epoch, or the same epoch to another owner.</summary>
    Fenced = 2,

    /// <summary>This copy is no member, because it has no superblock for the volume. It must be admitted first.</summary>
    NotAdmitted = 3,

    /// <summary>The request is meant for another incarnation of the copy.</summary>
    OtherIncarnation = 4,

    /// <summary>The request has a lower generation than the highest that this node has seen.</summary>
    OldConfiguration = 5,

    /// <summary>The node has no space for the entries and changed nothing. It still promises, renews the owner lease and serves.</summary>
    Full = 6,

    /// <summary>The request would break an invariant. The node has raised an alarm and changed nothing.</summary>
    Refused = 7,

    /// <summary>This copy has left the volume and is being deleted.</summary>
    Retired = 8,
}

/// <summary>The header of every reply of a node (quorum-protocol.md §3).</summary>
public readonly record struct ReplyHeader
{
    public required NodeStatus Status { get; init; }

    public required ulong PromisedEpoch { get; init; }

    public required ulong Nonce { get; init; }

    public required ulong Incarnation { get; init; }

    public required ulong ConfigGeneration { get; init; }

    /// <summary>The last index of the log that is durable when the reply is sent.</summary>
    public ulong FlushedIndex { get; init; }

    /// <summary><see cref="RequestHeader.SentAt"/> of the request.</summary>
    public required long SentAt { get; init; }

    public LimboReason Limbo { get; init; }

    /// <summary>The node has been flushing for so long that it reports itself as stalled (quorum-protocol.md §4.4).</summary>
    public bool Stalled { get; init; }

    /// <summary>Space on the node's disk.</summary>
    public DiskSpace Space { get; init; }
}

/// <summary>A node's answer to one request.</summary>
public abstract class NodeReply
{
    /// <summary>Final only after <see cref="NodeCore.Flush"/> has returned.</summary>
    public ReplyHeader Header { get; set; }
}

/// <summary>
/// The reply to requests that ask for no data (admit, retire, trim, release, install base), and to every request whose status is not
/// <see cref="NodeStatus.Ok"/>.
/// </summary>
public sealed class PlainReply : NodeReply;
