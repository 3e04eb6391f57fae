using Gateway.Replication.Backups;
using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The slices that have lost their rows, and stay on the nodes until a backup has them. They are known only in memory.</summary>
/// <remarks>Any thread.</remarks>
/// <param name="discard">Gets the slices that no hold keeps any more. Must not block.</param>
internal sealed class SliceHolds(Action<SliceId[]> discard, TimeProvider time)
{
    public const int SlicesMax = 200_000;
    public static readonly TimeSpan UnusedMax = TimeSpan.FromMinutes(10);

    private readonly Lock _gate = new();
    private readonly List<Hold> _holds = [];

    public ISliceHold Begin()
    {
        var hold = new Hold(this) { UsedAt = time.GetTimestamp() };
        lock (_gate) _holds.Add(hold);
        return hold;
    }

    /// <summary>False if there is no hold, so that the slices can be discarded.</summary>
    public bool TryKeep(ReadOnlySpan<SliceId> slices)
    {
        lock (_gate)
        {
            foreach (var hold in _holds)
            {
                foreach (var slice in slices) hold.New.Add(slice);
            }

            return _holds.Count > 0;
        }
    }

    public bool Contains(SliceId slice)
    {
        lock (_gate) return _holds.Exists(hold => hold.New.Contains(slice) || hold.Unsent.Contains(KeyOf(slice)));
    }

    /// <summary>Those that a move of the tray must take along.</summary>
    public List<SliceRef> Of(TrayId tray)
    {
        lock (_gate) return [.. _holds.SelectMany(hold => hold.Unsent.GetViewBetween(KeyOf(tray.First), KeyOf(tray.Last)))];
    }

    /// <summary>Ends the holds that cost too much. To be called every second.</summary>
    public void Expire(bool isSpaceShort)
    {
        List<Hold> expired;
        lock (_gate)
            expired = _holds.FindAll(hold => hold.Count > (isSpaceShort ? 0 : SlicesMax) || time.GetElapsedTime(hold.UsedAt) > UnusedMax);
        expired.ForEach(End);
    }

    private static SliceRef KeyOf(SliceId slice) => new(slice, 0, 0);

    private void End(Hold hold) => Release(() =>
    {
        SliceId[] slices = [.. hold.New, .. hold.Unsent.Select(slice => slice.Id)];
        hold.New.Clear();
        hold.Unsent.Clear();
        hold.IsLost = true;
        _holds.Remove(hold);
        return slices;
    });

    // The search reads rows, so it runs outside of the lock that the sequencer takes.
    private void Narrow(Hold hold, Func<SliceId, SliceRef?> findUnsent)
    {
        SliceId[] came;
        lock (_gate) (came, hold.UsedAt) = ([.. hold.New], time.GetTimestamp());
        var unsent = came.Select(findUnsent).OfType<SliceRef>().ToList();
        Release(() =>
        {
            if (hold.IsLost) return [];
            hold.New.ExceptWith(came);
            hold.Unsent.UnionWith(unsent);
            return came;
        });
    }

    private void Release(Func<SliceId[]> remove)
    {
        SliceId[] free;
        lock (_gate) free = Array.FindAll(remove(), slice => !Contains(slice));
        if (free.Length > 0) discard(free);
    }

    private sealed class Hold(SliceHolds holds) : ISliceHold
    {
        /// <summary>It is not known yet whether the backup needs them.</summary>
        public HashSet<SliceId> New { get; } = [];

        public SortedSet<SliceRef> Unsent { get; } = new(Comparer<SliceRef>.Create((left, right) => left.Id.CompareTo(right.Id)));

        public int Count => New.Count + Unsent.Count;

        public long UsedAt { get; set; }

        public bool IsLost { get; set; }

        public void Narrow(Func<SliceId, SliceRef?> findUnsent) => holds.Narrow(this, findUnsent);

        public void Release(SliceId slice) => holds.Release(() => New.Remove(slice) | Unsent.Remove(KeyOf(slice)) ? [slice] : []);

        public void Dispose() => holds.End(this);
    }
}
