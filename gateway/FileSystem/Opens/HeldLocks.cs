using Gateway.FileSystem.Locks;

namespace Gateway.FileSystem.Opens;

/// <summary>
/// The byte-range locks that opens hold on one content, by the rules of MS-FSA 2.1.4.10 and 2.1.5.8: they belong to the open, do not merge,
/// and are released with the range that they were taken with. They are in memory, because they end with the open; those of persistent opens
/// are also rows. Guarded by the lock of the opened file, unless noted otherwise.
/// </summary>
internal sealed class HeldLocks
{
    private readonly List<OpenLock> _held = [];
    private TaskCompletionSource? _freed;
    private volatile int _count;

    /// <summary>May be read without the lock.</summary>
    public bool Any => _count != 0;

    public int Count => _count;

    /// <summary>A lock that conflicts with the wanted one; null when there is none.</summary>
    public OpenLock? Conflict(in OpenLock wanted)
    {
        foreach (var held in _held)
        {
            if (held.ConflictsWith(wanted)) return held;
        }

        return null;
    }

    /// <summary>True when an open that <paramref name="counts"/> has a lock that conflicts with the wanted one.</summary>
    public bool Conflicts(OpenLock wanted, Predicate<Open> counts) =>
        _held.Exists(held => counts(held.Owner) && held.ConflictsWith(wanted));

    /// <summary>A lock that conflicts with one of another protocol.</summary>
    public OpenLock? Conflict(LockRange range, bool exclusive)
    {
        foreach (var held in _held)
        {
            if ((exclusive || held.Exclusive) && held.Overlaps(range)) return held;
        }

        return null;
    }

    /// <summary>
    /// True when a lock prevents a read or write. An exclusive lock blocks all other opens. A shared lock blocks every write, even its
    /// holder's.
    /// </summary>
    public bool Blocks(Open by, ulong offset, ulong length, bool writes)
    {
        var range = LockRange.Of(offset, length);
        foreach (var held in _held)
        {
            var stands = held.Exclusive ? held.Owner != by : writes;
            if (stands && held.Overlaps(range)) return true;
        }

        return false;
    }

    public void Add(in OpenLock added)
    {
        _held.Add(added);
        _count = _held.Count;
    }

    /// <summary>Releases one lock of exactly this range, an exclusive one first; false when there is none.</summary>
    public bool Remove(Open owner, ulong offset, ulong length, out OpenLock removed)
    {
        var found = -1;
        for (var i = 0; i < _held.Count; i++)
        {
            var held = _held[i];
            if (held.Owner != owner || held.Offset != offset || held.Length != length) continue;
            if (found < 0 || held.Exclusive) found = i;
            if (held.Exclusive) break;
        }

        removed = default;
        if (found < 0) return false;
        removed = _held[found];
        RemoveAt(found);
        return true;
    }

    /// <summary>Undoes a lock that was just added.</summary>
    public void Remove(in OpenLock added) => RemoveAt(_held.LastIndexOf(added));

    public void RemoveAll(Open owner)
    {
        if (_held.RemoveAll(held => held.Owner == owner) > 0) _count = _held.Count;

        // This also wakes the waiters of this open, which then see that it is closed.
        Wake();
    }

    public List<OpenLock> ListOf(Open owner) => _held.FindAll(held => held.Owner == owner);

    public int CountOf(Open owner) => _held.Count(held => held.Owner == owner);

    /// <summary>Completes when a lock was released. Get the task under the lock, await it outside.</summary>
    public Task WhenFreed() =>
        (_freed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Wakes the waiters, so that they try again.</summary>
    public void Wake()
    {
        _freed?.TrySetResult();
        _freed = null;
    }

    private void RemoveAt(int index)
    {
        _held.RemoveAt(index);
        _count = _held.Count;
        Wake();
    }
}

/// <summary>A lock of an open. A length of zero locks the position between two bytes.</summary>
internal readonly record struct OpenLock(Open Owner, ulong Offset, ulong Length, bool Exclusive)
{
    /// <summary>Identifies the row of the lock within its open.</summary>
    public ulong Id { get; init; }

    /// <summary>The range as other protocols see it, which have no zero-length locks.</summary>
    public LockRange Range => Length == 0 ? new LockRange(Offset, Offset) : LockRange.Of(Offset, Length);

    /// <summary>
    /// Shared locks are compatible, and an owner may stack a shared lock on its exclusive one. Any other overlap conflicts.
    /// </summary>
    public bool ConflictsWith(in OpenLock wanted)
    {
        if (!Exclusive && !wanted.Exclusive) return false;
        if (Exclusive && !wanted.Exclusive && Owner == wanted.Owner) return false;
        return Length != 0 && Offset == wanted.Offset && Length == wanted.Length
            || Overlap(Offset, Length, wanted.Offset, wanted.Length);
    }

    public bool Overlaps(LockRange range) =>
        Length == 0
            ? range.Start < Offset && Offset <= range.Last
            : range.Start <= Offset + (Length - 1) && Offset <= range.Last;

    // The ends are exclusive and may be 2^64.
    private static bool Overlap(ulong a, ulong aLength, ulong b, ulong bLength) =>
        a < (UInt128)b + bLength && b < (UInt128)a + aLength;
}
