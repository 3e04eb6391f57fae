using System.Net;
using Gateway.FileSystem;
using Gateway.FileSystem.Locks;
using Gateway.Protocol.Nlm4;
using Gateway.Telemetry.Metrics;
using Microsoft.Extensions.Logging;

namespace Gateway.Nfs.Locks;

/// <summary>The grants that their clients have not confirmed. Releases the locks of those that fail. Threading: any.</summary>
internal sealed class PendingGrants(ILogger logger)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<LockRequest, Grant> _pending = [];

    public int Count
    {
        get
        {
            lock (_gate) return _pending.Count;
        }
    }

    public void Add(Grant grant)
    {
        lock (_gate) _pending[grant.Request] = grant;
    }

    public bool Contains(Grant grant)
    {
        lock (_gate) return _pending.GetValueOrDefault(grant.Request) == grant;
    }

    /// <summary>A reply tells the client that it has the lock. From now on, no failed callback releases any part of it.</summary>
    public void Confirm(LockRequest held, ByteRangeLocks locks)
    {
        lock (_gate)
        {
            _pending.Remove(held);
            foreach (var (request, grant) in _pending)
            {
                if (grant.Locks == locks && request.SharesBytesWith(held)) grant.MayBeKnown = true;
            }
        }
    }

    /// <summary>
    /// Cancels the callback, because the client knows of the lock or no longer wants it. A reply to a callback in flight is ignored. True
    /// if there was one.
    /// </summary>
    public bool Forget(LockRequest request)
    {
        lock (_gate) return _pending.Remove(request);
    }

    /// <summary>Drops the grants of a volume that has moved. Its clients retry at the new owner.</summary>
    public void Forget(ByteRangeLocks locks)
    {
        lock (_gate)
        {
            foreach (var (request, grant) in _pending.ToList())
            {
                if (ReferenceEquals(grant.Locks, locks)) _pending.Remove(request);
            }
        }
    }

    /// <summary>
    /// Drops the pending grants of a client that restarted or freed its locks, so that it may wait for the same locks again. Requests under
    /// its current state number are kept; 0 keeps none.
    /// </summary>
    public void Forget(byte[] client, int present)
    {
        lock (_gate)
        {
            foreach (var (request, _) in _pending.ToList())
            {
                if (request.IsOf(client, present)) _pending.Remove(request);
            }
        }
    }

    /// <summary>A client's GRANTED_RES to our message.</summary>
    public async ValueTask AnsweredAsync(byte[] cookie, Nlm4Status status, IPAddress address)
    {
        Grant? answered;
        lock (_gate)
        {
            answered = _pending.Values.FirstOrDefault(grant =>
                grant.ByMessage && grant.Address.Equals(address) && cookie.AsSpan().SequenceEqual(grant.Cookie));
        }

        if (answered is not null) await ConcludeAsync(answered, status);
    }

    /// <summary>The client has answered.</summary>
    public async ValueTask ConcludeAsync(Grant grant, Nlm4Status status)
    {
        // The client is in its own grace period, and is called again later.
        if (status == Nlm4Status.DeniedGracePeriod) return;
        if (!Take(grant)) return;

        logger.GrantDelivered(grant.Address, status);
        if (status != Nlm4Status.Granted) await GiveUpAsync(grant, "it no longer wants the lock");
    }

    /// <summary>All attempts to notify the client have failed.</summary>
    public async ValueTask AbandonAsync(Grant grant, string reason)
    {
        if (!Take(grant)) return;

        // Otherwise each waiting process of a dead machine would hold up the queue in turn.
        if (grant.IsRestored) grant.Locks.CancelRestored(grant.Request.Owner);
        await GiveUpAsync(grant, reason);
    }

    // A lock that the client certainly does not know of is released. One that it may believe it holds is kept until it unlocks or restarts.
    // A lock held too long causes a delay, but a lock held twice destroys data.
    private async ValueTask GiveUpAsync(Grant grant, string reason)
    {
        logger.GrantUndeliverable(grant.Address, reason, grant.MayBeKnown);
        if (grant.MayBeKnown) return;

        var request = grant.Request;
        var status = await grant.Locks.UnlockAsync(request.Inode, request.Owner, request.Range);
        if (status == FileStatus.Unavailable) logger.GrantUndeliverable(grant.Address, "the lock cannot be released now", true);
    }

    private bool Take(Grant grant)
    {
        lock (_gate) return Contains(grant) && _pending.Remove(grant.Request);
    }
}
