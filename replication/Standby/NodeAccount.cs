using Gateway.Replication.Quorum;

namespace Gateway.Replication.Standby;

/// <summary>The last report of a node to a standby.</summary>
internal sealed record NodeAccount
{
    /// <summary>The most that one report adds to <see cref="Overdue"/>; a little more than the time between two punctual ones.</summary>
    private static readonly TimeSpan OverdueStepMax = TimeSpan.FromMilliseconds(50);

    public required string Node { get; init; }

    /// <summary>When the report arrived, as a timestamp of this process's <see cref="TimeProvider"/>.</summary>
    public required long ReceivedAt { get; init; }

    /// <summary>
    /// At the time of the report, how long ago the node had heard an owner. Zero from a node that has just started.
    /// </summary>
    public required TimeSpan SinceHeartbeat { get; init; }

    /// <summary>What was left of the longest lease that the node had granted. Null from a node of an earlier version.</summary>
    public TimeSpan? LeaseLeft { get; init; }

    /// <summary>
    /// How long the node has been reporting that all leases have expired. Time in which the node or this gateway did not run is left out,
    /// because whatever stopped them has probably stopped the owner too.
    /// </summary>
    public TimeSpan Overdue { get; init; }

    /// <summary>The highest epoch whose owner the node has heard.</summary>
    public required ulong HeartbeatEpoch { get; init; }

    /// <summary>The highest epoch whose owner gave up in good order.</summary>
    public required ulong ReleasedEpoch { get; init; }

    public required ulong CommitHint { get; init; }

    public static NodeAccount Of(string node, TailReply reply, long receivedAt, int leaseMilliseconds) => new()
    {
        Node = node,
        ReceivedAt = receivedAt,
        SinceHeartbeat = TimeSpan.FromTicks(reply.SinceHeartbeatNanoseconds / TimeSpan.NanosecondsPerTick),
        LeaseLeft = reply.LeaseAgeNanoseconds is { } age
            ? TimeSpan.FromMilliseconds(leaseMilliseconds) - TimeSpan.FromTicks(age / TimeSpan.NanosecondsPerTick)
            : null,
        HeartbeatEpoch = reply.HeartbeatEpoch,
        ReleasedEpoch = reply.ReleasedEpoch,
        CommitHint = reply.CommitHint,
    };

    /// <summary>This report as the successor of another one of the same node, which arrived the given time before it.</summary>
    public NodeAccount After(NodeAccount before, TimeSpan elapsed)
    {
        var continues = before.LeaseLeft <= TimeSpan.Zero && LeaseLeft < before.LeaseLeft;
        return continues ? this with { Overdue = before.Overdue + (elapsed < OverdueStepMax ? elapsed : OverdueStepMax) } : this;
    }
}
