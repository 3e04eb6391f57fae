namespace Gateway.Replication.Quorum;

/// <summary>
/// The owner leases that one copy has granted (quorum-protocol.md §5.3). Any thread: renewals do not wait for the journal thread, and the
/// lock orders them with its promises (quorum-protocol.md §5.4).
/// </summary>
internal sealed class NodeLease(ProtocolRules rules)
{
    private readonly Lock _gate = new();
    private long _heardAt;
    private ulong _epoch;

    /// <summary>When a full lease would have begun that ends with the last of those that were granted.</summary>
    private long _countsFrom;

    /// <summary>The only header, apart from its time, whose renewals are granted; null for none.</summary>
    private RequestHeader? _holder;

    /// <summary>Assumes that a full lease was granted at the given time, because it is unknown what was.</summary>
    public void Assume(ulong epoch, long at)
    {
        lock (_gate) (_epoch, _heardAt, _countsFrom) = (epoch, at, at);
    }

    /// <summary>For a request that the journal thread has accepted.</summary>
    public void Grant(ulong epoch, int cutMilliseconds, long now)
    {
        lock (_gate) Note(epoch, cutMilliseconds, now);
    }

    public bool TryRenew(RenewRequest request, long now)
    {
        lock (_gate)
        {
            if (_holder != request.Header with { SentAt = 0 }) return false;

            Note(request.Header.Epoch, request.LeaseCutMilliseconds, now);
            return true;
        }
    }

    /// <summary>Grants renewals to the owner that has the promise of this state, and to no other.</summary>
    public void Allow(NodeState state, ulong incarnation)
    {
        var holder = new RequestHeader(state.VolumeId, state.PromisedEpoch, state.PromisedOwner, state.ConfigGeneration, incarnation, 0);
        lock (_gate) _holder = state.Retired ? null : holder;
    }

    /// <summary>No renewal is granted after this returns, so every later report includes all that were.</summary>
    public void Suspend()
    {
        lock (_gate) _holder = null;
    }

    /// <summary>The highest epoch that was granted a lease, the time since the last grant, and the age of the longest lease.</summary>
    public (ulong Epoch, long SinceNanoseconds, long AgeNanoseconds) Report(long now)
    {
        lock (_gate) return (_epoch, Math.Max(0, now - _heardAt), Math.Max(0, now - _countsFrom));
    }

    private void Note(ulong epoch, int cutMilliseconds, long now)
    {
        var from = now - cutMilliseconds * 1_000_000L;
        _countsFrom = rules.KeepLongestLease ? Math.Max(_countsFrom, from) : from;
        _heardAt = Math.Max(_heardAt, now);
        _epoch = Math.Max(_epoch, epoch);
    }
}
