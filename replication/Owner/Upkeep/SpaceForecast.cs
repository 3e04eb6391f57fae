using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// The space that a volume will have once the nodes have freed what was deleted, and the history has given way. Clients see this figure,
/// because some delete files until it is high enough.
/// </summary>
/// <remarks>It is an estimate, so it admits no write and deletes nothing. Any thread.</remarks>
/// <param name="writtenBytes">All slices of this owner so far, which <paramref name="slices"/> subtracts from its space at once.</param>
internal sealed class SpaceForecast(ISliceStorage slices, ReleaseTally tally, Func<long> writtenBytes, TimeProvider time)
{
    /// <summary>After so many, a count may be wrong by the last commit. The next count corrects that.</summary>
    private const int AttemptsMax = 50;

    private readonly Lock _gate = new();
    private readonly ReportLag _available = new(time);

    /// <summary>A node counts a slice as gone some time before its disk has the space back.</summary>
    private readonly ReportLag _used = new(time);
    private long _discardedBytes;

    /// <summary>The history as it was counted, and followed since by the tally; and the tally at that entry.</summary>
    private (HistoryBytes Bytes, ReleasedBytes Tally) _history = (HistoryBytes.None, default);

    /// <summary>The changes of rules that the last count includes. Null if its rows and the tally may be of different entries.</summary>
    private long? _countedRules;

    /// <summary>Reads no row. To be called about once a second, or more often.</summary>
    /// <param name="author">What gives way only to this author counts as free too.</param>
    public ExpectedSpace Read(ulong author = 0)
    {
        lock (_gate)
        {
            // In this order, a write in between cannot look like space that has come back.
            var written = writtenBytes();
            if (slices.ContentSpace is not { } now) return new ExpectedSpace(slices.Space, 0, 0);

            var (history, released) = FollowTally();
            var (discarded, window) = (released.Discarded - _discardedBytes, history.Reclaimable + history.OwnOf(author));
            _discardedBytes = released.Discarded;

            var used = now.TotalBytes - Math.Max(0, now.AvailableBytes);
            used -= window + _used.Follow(written - used, discarded);
            var coming = _available.Follow(now.AvailableBytes + written, now.FreedBy(discarded));
            var available = UsableWith(now, coming + now.FreedBy(window));
            return new ExpectedSpace(
                new StoreSpace(Math.Max(0, used) + available, available, available),
                ReclaimableBytes: available - now.UsableBytes,
                ComingBytes: UsableWith(now, coming) - now.UsableBytes);
        }
    }

    /// <summary>Reads a row for each slice of the history, but only at first and after a rule has changed. One thread.</summary>
    /// <returns>The bytes of single snapshots are those of the last such reading.</returns>
    public HistoryBytes CountHistory(IRowStore rows)
    {
        lock (_gate)
        {
            if (FollowTally() is var (followed, now) && now.RuleChanges == _countedRules) return followed;
        }

        for (var wait = default(SpinWait); ; wait.SpinOnce())
        {
            // The sequencer publishes the rows just before the tally.
            using var present = rows.OpenSnapshot();
            var (index, released) = tally.Current;
            if (index != present.Position.Index && wait.Count < AttemptsMax) continue;

            var counted = HistoryBytes.Count(present);
            lock (_gate) (_history, _countedRules) = ((counted, released), index == present.Position.Index ? released.RuleChanges : null);
            return counted;
        }
    }

    private (HistoryBytes Bytes, ReleasedBytes Tally) FollowTally()
    {
        var now = tally.Current.Bytes;
        return _history = (_history.Bytes.Follow(_history.Tally, now), now);
    }

    private static long UsableWith(ContentSpace space, long freedBytes) =>
        (space with { AvailableBytes = space.AvailableBytes + freedBytes }).UsableBytes;
}

/// <summary>The result of a <see cref="SpaceForecast"/>.</summary>
/// <param name="Space">What clients see.</param>
/// <param name="ReclaimableBytes">The part of the available space that is not free yet.</param>
/// <param name="ComingBytes">The part of that for which no history has to go.</param>
internal readonly record struct ExpectedSpace(StoreSpace Space, long ReclaimableBytes, long ComingBytes);
