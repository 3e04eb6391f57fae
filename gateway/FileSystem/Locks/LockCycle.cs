using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Locks;

/// <summary>
/// Detects deadlocks: a request that would wait for an owner that waits, directly or indirectly, for the requester. NLM4_DEADLCK of
/// RFC 1813 §6.1.3, EDEADLK of POSIX.
/// </summary>
/// <remarks>
/// As in POSIX, an owner that waits for one lock is assumed not to release another. The queues must be locked, and the snapshot must be
/// opened after that: an owner that still waits cannot have released what the snapshot shows.
/// </remarks>
internal sealed class LockCycle(IRowReader rows, LockWaiters waiters)
{
    /// <summary>The most waiters that are followed. A longer cycle is not detected; its clients can still cancel.</summary>
    public const int FollowedMax = 32;

    /// <param name="request">The request that would wait.</param>
    /// <param name="ahead">The waiters of the same file that it would queue behind.</param>
    public bool WouldClose(LockRequest request, IEnumerable<LockWaiter> ahead)
    {
        var seen = new HashSet<LockOwner>();
        var open = new Stack<LockOwner>(InTheWay(request, ahead));
        var followed = 0;
        while (open.TryPop(out var owner))
        {
            if (owner.Equals(request.Owner)) return true;
            if (!seen.Add(owner)) continue;

            foreach (var waiter in waiters.WaitingOf(owner))
            {
                if (++followed > FollowedMax) return false;
                foreach (var next in InTheWay(waiter.Request, waiters.AheadOf(waiter))) open.Push(next);
            }
        }

        return false;
    }

    private IEnumerable<LockOwner> InTheWay(LockRequest request, IEnumerable<LockWaiter> ahead)
    {
        var held = LockRows.ReadLocks(rows, request.Inode).Select(stored => stored.Lock);
        var wanted = ahead.Select(waiter => waiter.Request);
        return held.Concat(wanted).Where(other => other.ConflictsWith(request)).Select(other => other.Owner).Distinct();
    }
}
