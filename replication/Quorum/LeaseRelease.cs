namespace Gateway.Replication.Quorum;

/// <summary>
/// Tells the nodes that the owner lease has ended, so that the next owner need not wait for it (quorum-protocol.md §6.6).
/// </summary>
internal sealed class LeaseRelease(OwnerContext context)
{
    private long _startedAt;

    /// <summary>
    /// True when enough nodes know of the release, or after a short time. One node is enough for the next owner, but more make it likelier
    /// that the next owner hears of the release. It only saves time, so unreachable nodes need not know.
    /// </summary>
    public bool Done
    {
        get
        {
            var waited = context.Now - _startedAt;
            return context.Voters.Voters.All(static stream => stream.Released)
                || waited >= context.Options.HeartbeatNanoseconds
                    && context.Voters.IsHeldByMajorities(static stream => stream.Released)
                || waited >= 4 * context.Options.RetryNanoseconds;
        }
    }

    public long WakeAt
    {
        get
        {
            var at = _startedAt + 4 * context.Options.RetryNanoseconds;
            var heartbeat = context.Options.HeartbeatNanoseconds;
            if (context.Now < _startedAt + heartbeat) at = Math.Min(at, _startedAt + heartbeat);
            foreach (var stream in context.Streams)
                if (!stream.Released) at = Math.Min(at, stream.ReleaseSentAt + heartbeat);

            return at;
        }
    }

    public void Start()
    {
        _startedAt = context.Now;
        foreach (var stream in context.Streams) Tell(stream);
    }

    public void Tell(MemberStream stream)
    {
        if (stream.Released || context.Now - stream.ReleaseSentAt < context.Options.HeartbeatNanoseconds) return;

        stream.ReleaseSentAt = context.Now;
        context.Send(stream, new ReleaseRequest { Header = context.Header(stream) });
    }
}
