namespace Gateway.Replication.Standby;

/// <summary>
/// Chooses the node from which a standby reads the journal: a near one that knows as many committed entries as the others.
/// Keeps this node as long as that is true. A node in the standby's process is preferred, because it costs the others nothing.
/// </summary>
internal sealed class TailSource(TimeProvider time)
{
    public const int None = -1;

    /// <summary>A node counts as caught up if it is at most this many entries behind the best one.</summary>
    private const ulong BehindMax = 256;

    private static readonly TimeSpan BehindFor = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AvoidFor = TimeSpan.FromSeconds(5);

    private readonly Dictionary<int, long> _avoidedSince = [];
    private long? _behindSince;

    public int Current { get; private set; } = None;

    /// <summary>Prefers other nodes for a while, because the node's copy is damaged or begins too late.</summary>
    public void Avoid(int slot)
    {
        _avoidedSince[slot] = time.GetTimestamp();
        if (Current == slot) Current = None;
    }

    /// <param name="accounts">Reports by slot; null while the node does not answer.</param>
    /// <param name="roundTrips">Round-trip times by slot, measured with requests that the node answers at once.</param>
    /// <param name="own">The slot of a node in this process, or <see cref="None"/>.</param>
    public void Choose(IReadOnlyList<NodeAccount?> accounts, IReadOnlyList<TimeSpan> roundTrips, int own = None)
    {
        ulong known = 0;
        foreach (var account in accounts) known = Math.Max(known, account?.CommitHint ?? 0);
        if (own != None && accounts[own]?.CommitHint >= known && !IsAvoided(own)) Current = own;
        if (Current != None && Stays(accounts[Current], known)) return;

        _behindSince = null;
        Current = Best(accounts, roundTrips, known, avoided: false);
        if (Current == None) Current = Best(accounts, roundTrips, known, avoided: true);
    }

    private bool Stays(NodeAccount? account, ulong known)
    {
        if (account is null) return false;
        if (account.CommitHint + BehindMax >= known)
        {
            _behindSince = null;
            return true;
        }

        _behindSince ??= time.GetTimestamp();
        return time.GetElapsedTime(_behindSince.Value) < BehindFor;
    }

    private int Best(
        IReadOnlyList<NodeAccount?> accounts, IReadOnlyList<TimeSpan> roundTrips, ulong known, bool avoided)
    {
        var best = None;
        for (var slot = 0; slot < accounts.Count; slot++)
        {
            if (accounts[slot] is not { } account || account.CommitHint + BehindMax < known) continue;
            if (!avoided && IsAvoided(slot)) continue;
            if (best == None || roundTrips[slot] < roundTrips[best]) best = slot;
        }

        return best;
    }

    private bool IsAvoided(int slot) =>
        _avoidedSince.TryGetValue(slot, out var since) && time.GetElapsedTime(since) < AvoidFor;
}
