using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Opens;

/// <summary>Takes and releases the byte-range locks of an open. The locks themselves are in <see cref="HeldLocks"/>.</summary>
public sealed class OpenLocks
{
    private readonly Open _open;
    private long _lockIds;

    internal OpenLocks(Open open) => _open = open;

    /// <summary>The numbered lock requests that were executed.</summary>
    public LockSequences Sequences { get; } = new();

    private OpenedContent Content => _open.Content;

    /// <summary>
    /// Locks a range (MS-FSA 2.1.5.8). LockConflict when it is not free and <paramref name="wait"/> is not set. RangeNotLocked when the
    /// open was closed meanwhile, Cancelled when the request was cancelled.
    /// </summary>
    /// <param name="pending">Called once, before the request waits.</param>
    /// <param name="number">Recorded with the lock of a persistent open.</param>
    public async ValueTask<FileStatus> LockAsync(
        ulong offset, ulong length, bool exclusive, bool wait, Action? pending = null, LockNumber number = default,
        CancellationToken cancellation = default)
    {
        if (!IsLockable(offset, length)) return FileStatus.InvalidLockRange;

        await _open.Caching.BreakReadersAsync();
        var wanted = new[] { NewLock(offset, length, exclusive) };
        var status = await TryLockAsync(wanted, number);
        if (status != FileStatus.LockConflict || !wait) return status;

        pending?.Invoke();
        return await WaitAndLockAsync(wanted, number, cancellation);
    }

    /// <summary>Locks all ranges or none. LockConflict when one is not free.</summary>
    /// <param name="ranges">In the order in which they are locked.</param>
    /// <param name="number">Recorded with the locks of a persistent open.</param>
    public async ValueTask<FileStatus> LockAllAsync(
        IReadOnlyList<(ulong Offset, ulong Length, bool Exclusive)> ranges, LockNumber number = default)
    {
        if (!ranges.All(range => IsLockable(range.Offset, range.Length))) return FileStatus.InvalidLockRange;

        await _open.Caching.BreakReadersAsync();
        return await TryLockAsync([.. ranges.Select(range => NewLock(range.Offset, range.Length, range.Exclusive))], number);
    }

    /// <summary>
    /// Releases one lock for each range, which must be exactly that of the lock. Stops with RangeNotLocked at the first range without
    /// one; the ranges before it are released.
    /// </summary>
    /// <param name="ranges">At least one.</param>
    /// <param name="number">Recorded when all locks of a persistent open are released.</param>
    public async ValueTask<FileStatus> UnlockAsync(
        IReadOnlyList<(ulong Offset, ulong Length)> ranges, LockNumber number = default)
    {
        var status = FileStatus.Ok;
        bool hasRows;
        lock (Content.Sync)
        {
            hasRows = _open.IsRecorded;
            for (var index = 0; !hasRows && index < ranges.Count && status == FileStatus.Ok; index++)
                status = Release(ranges[index].Offset, ranges[index].Length);
        }

        if (hasRows)
        {
            var mutation = new OpenUnlockMutation(
                _open, [.. ranges.Select(range => new OpenLock(_open, range.Offset, range.Length, false))], number);
            var outcome = await Content.Table.Store.ExecuteAsync(mutation);
            status = outcome == StoreOutcome.Ok ? mutation.Status : StoreStatus.Of(outcome);
        }

        _open.Tree.Locks.Wake(_open.Inode.Number);
        return status;
    }

    /// <summary>
    /// True when a lock of NFS, or one of an open that <paramref name="counts"/>, prevents a lock of the range. The answer may already
    /// be outdated when it is returned.
    /// </summary>
    public bool IsLocked(ulong offset, ulong length, bool exclusive, Predicate<Open> counts)
    {
        lock (Content.Sync)
        {
            if (Content.Locks.Conflicts(new OpenLock(_open, offset, length, exclusive), counts)) return true;
        }

        return _open.Tree.Locks.Inodes.Blocks(_open.Inode, (long)offset, (long)Math.Max(1, length), exclusive);
    }

    /// <summary>Writes the rows of all locks of an open that is being saved. Under the lock.</summary>
    internal void Record(MutationContext rows, ulong open)
    {
        foreach (var held in Content.Locks.ListOf(_open)) OpenRows.PutLock(rows, open, held.Id, held.Offset, held.Length, held.Exclusive);
        if (Sequences.Copy() is { } sequences) OpenRows.PutSequences(rows, open, sequences);
    }

    /// <summary>Restores the locks of an earlier epoch. Under the lock.</summary>
    internal void Restore(IEnumerable<LockRecord> locks, byte[] sequences)
    {
        foreach (var held in locks)
        {
            Content.Locks.Add(new OpenLock(_open, held.Offset, held.Length, held.Exclusive) { Id = held.Id });
            _lockIds = Math.Max(_lockIds, (long)held.Id);
        }

        Sequences.Restore(sequences);
    }

    private static bool IsLockable(ulong offset, ulong length) => length == 0 || offset <= ulong.MaxValue - (length - 1);

    private OpenLock NewLock(ulong offset, ulong length, bool exclusive) =>
        new(_open, offset, length, exclusive) { Id = (ulong)Interlocked.Increment(ref _lockIds) };

    private FileStatus Release(ulong offset, ulong length)
    {
        lock (Content.Sync)
            return Content.Locks.Remove(_open, offset, length, out _) ? FileStatus.Ok : FileStatus.RangeNotLocked;
    }

    private async ValueTask<FileStatus> WaitAndLockAsync(
        OpenLock[] wanted, LockNumber number, CancellationToken cancellation)
    {
        for (; ; )
        {
            Task freed;
            lock (Content.Sync) freed = Content.Locks.WhenFreed();

            // A release before the wait began has not woken this waiter.
            var status = await TryLockAsync(wanted, number);
            if (status != FileStatus.LockConflict) return status;
            try
            {
                await freed.WaitAsync(cancellation);
            }
            catch (OperationCanceledException)
            {
                return FileStatus.Cancelled;
            }
        }
    }

    private async ValueTask<FileStatus> TryLockAsync(OpenLock[] wanted, LockNumber number)
    {
        var mutation = new OpenLockMutation(_open, wanted, number);
        if (_open.Tree.IsHistorical || _open.Tree.IsCopy) return mutation.GrantInHistory();

        var outcome = await Content.Table.Store.ExecuteAsync(mutation);
        if (outcome == StoreOutcome.Ok) return mutation.Status;

        // The client gets no success, so the open must not keep the locks.
        if (mutation.Status == FileStatus.Ok)
        {
            foreach (var one in wanted) Release(one.Offset, one.Length);
            _open.Tree.Locks.Wake(_open.Inode.Number);
        }

        return StoreStatus.Of(outcome);
    }

    internal List<OpenLock> List()
    {
        lock (Content.Sync) return Content.Locks.ListOf(_open);
    }
}
