using Gateway.Replication.Rows;

namespace Gateway.FileSystem.Locks;

/// <summary>The requests that wait for a lock, per file in order of arrival. Thread-safe.</summary>
/// <remarks>
/// A request does not overtake an earlier one that it conflicts with, or exclusive requests would starve. The exception is a request that
/// would deadlock only because of the queue: an owner that holds what the earlier request waits for, and requests more, overtakes it.
/// </remarks>
internal sealed class LockWaiters(WaiterRows saved)
{
    public const int WaitersPerFileMax = 1024;

    public const int WaitersMax = 1 << 16;

    private readonly Lock _sync = new();
    private readonly Dictionary<ulong, List<LockWaiter>> _byInode = [];
    private readonly Dictionary<LockOwner, List<LockWaiter>> _byOwner = [];
    private readonly HashSet<ulong> _waking = [];
    private readonly HashSet<ulong> _again = [];
    private int _count;

    public int Count
    {
        get
        {
            lock (_sync) return _count;
        }
    }

    /// <summary>
    /// Queues a request; a repeated one keeps its place. Null with LockLimit when a limit is reached, or with Deadlock when it would
    /// deadlock.
    /// </summary>
    /// <param name="restoredRow">The row of a request that an earlier owner has saved.</param>
    public LockWaiter? Add(
        LockRequest request, Action<LockRequest> granted, Func<IRowView> openSnapshot, out FileStatus status, ulong? restoredRow = null)
    {
        lock (_sync)
        {
            status = FileStatus.LockWaiting;
            var waiters = _byInode.GetValueOrDefault(request.Inode.Number, []);
            foreach (var present in waiters)
            {
                if (present.Request != request) continue;

                // The same request, but possibly with another state number.
                present.Request = request;
                present.Granted = granted;
                present.IsRestored = restoredRow is not null;
                return present;
            }

            var stance = StanceOf(request, waiters, openSnapshot);
            if (stance == Stance.Deadlocked) status = FileStatus.Deadlock;
            else if (waiters.Count >= WaitersPerFileMax || _count >= WaitersMax) status = FileStatus.LockLimit;
            if (status != FileStatus.LockWaiting) return null;

            var added = new LockWaiter(request)
            {
                Granted = granted,
                Overtakes = stance == Stance.Overtakes,
                Row = restoredRow ?? saved.Reserve(),
                IsRestored = restoredRow is not null,
                IsAnnounced = restoredRow is not null,
            };
            Enqueue(waiters, added);
            return added;
        }
    }

    /// <summary>
    /// True when an earlier waiter wants something that conflicts: the request must queue behind it.
    /// </summary>
    public bool MustQueue(LockRequest request, Func<IRowView> openSnapshot)
    {
        lock (_sync)
        {
            return _byInode.TryGetValue(request.Inode.Number, out var waiters)
                && waiters.Exists(waiter => waiter.Request.ConflictsWith(request))
                && StanceOf(request, waiters, openSnapshot) == Stance.InLine;
        }
    }

    /// <summary>All waiting requests of an owner, on any file. Call under the lock.</summary>
    internal IReadOnlyList<LockWaiter> WaitingOf(LockOwner owner) => _byOwner.GetValueOrDefault(owner, []);

    /// <summary>The waiters of the same file that a waiter does not overtake. Call under the lock.</summary>
    internal IEnumerable<LockWaiter> AheadOf(LockWaiter waiter) =>
        waiter.Overtakes ? [] : _byInode[waiter.Request.Inode.Number].TakeWhile(other => other != waiter);

    /// <param name="isGranted">A repetition of the request has got the lock.</param>
    public bool Remove(LockRequest request, bool isGranted = false)
    {
        lock (_sync)
        {
            if (!_byInode.TryGetValue(request.Inode.Number, out var waiters)) return false;
            var index = waiters.FindIndex(waiter => waiter.Request == request);
            if (index < 0) return false;
            waiters[index].IsGranted = isGranted;
            RemoveAt(request.Inode.Number, waiters, index);
            return true;
        }
    }

    /// <summary>Returns the files whose queues have changed.</summary>
    public HashSet<ulong> RemoveAll(Func<LockWaiter, bool> matches)
    {
        var inodes = new HashSet<ulong>();
        lock (_sync)
        {
            foreach (var waiter in _byInode.Values.SelectMany(waiters => waiters).Where(matches).ToList())
            {
                var inode = waiter.Request.Inode.Number;
                RemoveAt(inode, _byInode[inode], _byInode[inode].IndexOf(waiter));
                inodes.Add(inode);
            }
        }

        return inodes;
    }

    /// <summary>
    /// The waiters to try now, in order, leaving out those behind a waiter they conflict with; empty when there are
    /// none.
    /// </summary>
    public List<LockWaiter> Candidates(ulong inode)
    {
        lock (_sync)
        {
            var candidates = new List<LockWaiter>();
            if (!_byInode.TryGetValue(inode, out var waiters)) return candidates;
            for (var i = 0; i < waiters.Count; i++)
            {
                var request = waiters[i].Request;
                var passes = waiters[i].Overtakes
                    || !waiters.Take(i).Any(earlier => earlier.Request.ConflictsWith(request));
                if (passes) candidates.Add(waiters[i]);
            }

            return candidates;
        }
    }

    /// <summary>The lock is now held. Returns whether to call the waiter back, or that it was cancelled meanwhile.</summary>
    public GrantOutcome Grant(LockWaiter waiter)
    {
        lock (_sync)
        {
            if (waiter.IsGranted) return GrantOutcome.Silent;

            var inode = waiter.Request.Inode.Number;
            if (!_byInode.TryGetValue(inode, out var waiters)) return GrantOutcome.Cancelled;
            var index = waiters.IndexOf(waiter);
            if (index < 0) return GrantOutcome.Cancelled;
            RemoveAt(inode, waiters, index);
            waiter.IsGranted = true;
            return waiter.IsAnnounced ? GrantOutcome.Announce : GrantOutcome.Silent;
        }
    }

    /// <summary>True when the waiter will be called back later; false when it already holds its lock.</summary>
    public bool Announce(LockWaiter waiter)
    {
        lock (_sync)
        {
            waiter.IsAnnounced = true;
            return !waiter.IsGranted;
        }
    }

    /// <summary>Only one caller at a time wakes the waiters of a file. A concurrent call makes it run another pass.</summary>
    public bool TryBeginWaking(ulong inode)
    {
        lock (_sync)
        {
            if (_waking.Add(inode)) return true;
            _again.Add(inode);
            return false;
        }
    }

    /// <summary>False when another pass is needed.</summary>
    public bool TryEndWaking(ulong inode)
    {
        lock (_sync)
        {
            if (_again.Remove(inode)) return false;
            _waking.Remove(inode);
            return true;
        }
    }

    // Called under the lock, so the snapshot is opened after the queues have stopped changing.
    private Stance StanceOf(LockRequest request, List<LockWaiter> waiters, Func<IRowView> openSnapshot)
    {
        using var rows = openSnapshot();
        var cycle = new LockCycle(rows, this);
        if (!cycle.WouldClose(request, waiters)) return Stance.InLine;
        return cycle.WouldClose(request, []) ? Stance.Deadlocked : Stance.Overtakes;
    }

    private void Enqueue(List<LockWaiter> waiters, LockWaiter added)
    {
        waiters.Add(added);
        _byInode[added.Request.Inode.Number] = waiters;
        if (!_byOwner.TryGetValue(added.Request.Owner, out var ofOwner))
            _byOwner[added.Request.Owner] = ofOwner = [];
        ofOwner.Add(added);
        _count++;
    }

    private void RemoveAt(ulong inode, List<LockWaiter> waiters, int index)
    {
        var owner = waiters[index].Request.Owner;
        var ofOwner = _byOwner[owner];
        ofOwner.Remove(waiters[index]);
        saved.End(waiters[index].Row);
        if (ofOwner.Count == 0) _byOwner.Remove(owner);
        waiters.RemoveAt(index);
        _count--;
        if (waiters.Count == 0) _byInode.Remove(inode);
    }

    private enum Stance
    {
        InLine,
        Overtakes,
        Deadlocked,
    }
}

internal sealed class LockWaiter(LockRequest request)
{
    public LockRequest Request { get; set; } = request;

    public required Action<LockRequest> Granted { get; set; }

    /// <summary>Waits for holders only, not for earlier waiters.</summary>
    public bool Overtakes { get; init; }

    /// <summary>Its id in <see cref="WaiterRows"/>, or 0.</summary>
    public ulong Row { get; init; }

    /// <summary>Known only from an earlier owner's row. Its client may have stopped waiting.</summary>
    public bool IsRestored { get; set; }

    public bool IsGranted { get; set; }

    public bool IsAnnounced { get; set; }
}

internal enum GrantOutcome
{
    Cancelled,
    Silent,
    Announce,
}
