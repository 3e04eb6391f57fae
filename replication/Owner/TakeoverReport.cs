namespace Gateway.Replication.Owner;

/// <summary>How this gateway became the owner of a volume, and how long each step took, in milliseconds.</summary>
public sealed record TakeoverReport
{
    /// <summary>The epoch that the takeover began.</summary>
    public required ulong Epoch { get; init; }

    /// <summary>"firstOwner", "released" or "silent".</summary>
    public required string Cause { get; init; }

    /// <summary>When the gateway began to serve the volume.</summary>
    public required DateTimeOffset ServedAt { get; init; }

    /// <summary>
    /// If the owner was silent: from the last heartbeat that a majority of the nodes may have heard to the decision to take
    /// over. If the owner gave up: from the news about that to the decision.
    /// </summary>
    public required long DetectMilliseconds { get; init; }

    /// <summary>Claiming the epoch in the control plane.</summary>
    public required long RecordMilliseconds { get; init; }

    /// <summary>Fencing a majority of the nodes.</summary>
    public required long FenceMilliseconds { get; init; }

    /// <summary>Fetching the missing journal entries.</summary>
    public required long FetchMilliseconds { get; init; }

    /// <summary>Committing the first entry of the epoch.</summary>
    public required long EstablishMilliseconds { get; init; }

    /// <summary>Waiting for the old owner's lease to expire.</summary>
    public required long LeaseMilliseconds { get; init; }

    /// <summary>Opening the volume to clients.</summary>
    public required long ServeMilliseconds { get; init; }

    /// <summary>The whole takeover.</summary>
    public long TotalMilliseconds => DetectMilliseconds + RecordMilliseconds + FenceMilliseconds + FetchMilliseconds
        + EstablishMilliseconds + LeaseMilliseconds + ServeMilliseconds;
}
