namespace Gateway.Replication.Quorum;

/// <summary>What a <see cref="NodeCore"/> is configured with.</summary>
public sealed record NodeOptions
{
    /// <summary>
    /// A flush failed in the process before this one: what the log holds is intact, what it lacks proves
    /// nothing.
    /// </summary>
    public bool SuspectDisk { get; init; }

    /// <summary>
    /// Every earlier owner has ended: only the process before this one could reach the node, and it is gone. So no lease is left.
    /// </summary>
    public bool OwnersEnded { get; init; }

    /// <summary>An earlier process knew that the log is committed up to here. It only guards against a second history.</summary>
    public ulong CommittedBefore { get; init; }

    /// <summary>
    /// Below this free space entries are refused as <see cref="NodeStatus.Full"/>, before a write can fail.
    /// </summary>
    public long FullBelowBytes { get; init; } = 16 << 20;
}
