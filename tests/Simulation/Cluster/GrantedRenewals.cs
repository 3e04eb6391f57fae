namespace Gateway.Simulation.Cluster;

/// <summary>
/// The renewals that one copy has granted, across its restarts. What the copy reports to a new owner must cover them all
/// (quorum-protocol.md §5.4). Times are of the node's clock.
/// </summary>
internal sealed class GrantedRenewals(History history, int node)
{
    private const long LeaseNanoseconds = SimulatedCluster.LeaseMilliseconds * Knobs.Millisecond;

    private readonly Dictionary<ulong, long> _untilByEpoch = [];

    public void Note(ulong epoch, int cutMilliseconds, long now) => _untilByEpoch[epoch] =
        Math.Max(_untilByEpoch.GetValueOrDefault(epoch), now + LeaseNanoseconds - cutMilliseconds * Knobs.Millisecond);

    public void Clear() => _untilByEpoch.Clear();

    /// <summary>Checks a report that was made at the given time, for an owner of the given epoch.</summary>
    public void Check(ulong askingEpoch, long reportedAt, long leaseAge, ulong heartbeatEpoch)
    {
        foreach (var (epoch, until) in _untilByEpoch)
        {
            if (epoch < askingEpoch && until > reportedAt && (epoch > heartbeatEpoch || until > reportedAt - leaseAge + LeaseNanoseconds))
                history.Fail($"I14: node {node} does not report a lease that it granted to epoch {epoch}");
        }
    }
}
