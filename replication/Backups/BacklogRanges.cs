using Gateway.Replication.Slices;

namespace Gateway.Replication.Backups;

/// <summary>
/// Sums of the wanted slices of a catalog, by ranges of ids. A first backup has tens of millions for weeks, and each minute must read only
/// the ranges that it changes or sends. The 24 million slices of 20 TB take about 4 MiB.
/// </summary>
internal sealed class BacklogRanges(Catalog catalog)
{
    private const int RangeSlicesMax = 512;

    /// <summary>Never empty. A range ends where the next begins, and the first also has all lower ids.</summary>
    private List<IdRange> _ranges = [IdRange.Unknown];

    private Goal? _goal;

    /// <summary>The row of this slice is put or deleted.</summary>
    public void NoteChange(SliceId slice)
    {
        var (low, high) = (0, _ranges.Count - 1);
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (_ranges[middle].First <= slice) low = middle;
            else high = middle - 1;
        }

        _ranges[low] = _ranges[low] with { IsStale = true };
    }

    /// <summary>All but the base. The changes of the catalog must be applied.</summary>
    public PointContent Count(Goal goal)
    {
        Update(goal);
        return _ranges.Aggregate(default(PointContent), (sum, range) => Add(sum, range.Content));
    }

    /// <summary>Those that the goal requires, or else those that can follow later, in the order of their ids.</summary>
    public IEnumerable<WantedSlice> Read(Goal goal, bool areRequired)
    {
        Update(goal);
        var ranges = _ranges;
        return Enumerable.Range(0, ranges.Count)
            .Where(at => (areRequired ? ranges[at].Content.MissingBytes : ranges[at].Content.LaterBytes) > 0)
            .SelectMany(at => Read(ranges, at))
            .Where(wanted => wanted.State != WantedState.Lost && goal.Requires(wanted) == areRequired);
    }

    private static PointContent Add(PointContent left, PointContent right) => new()
    {
        MissingBytes = left.MissingBytes + right.MissingBytes,
        LaterBytes = left.LaterBytes + right.LaterBytes,
        LostBytes = left.LostBytes + right.LostBytes,
        HistoryFrom = Math.Max(left.HistoryFrom, right.HistoryFrom),
    };

    private static IdRange RangeOf(WantedSlice wanted, Goal goal)
    {
        var content = new PointContent { HistoryFrom = wanted.State == WantedState.Packed ? 0 : wanted.Death };
        if (goal.Requires(wanted)) content = content with { MissingBytes = wanted.Slice.Length };
        else if (wanted.State == WantedState.Lost) content = content with { LostBytes = wanted.Slice.Length };
        else content = content with { LaterBytes = wanted.Slice.Length };
        return new IdRange(wanted.Slice.Id, 1, content, IsStale: false);
    }

    // Any two neighbours together have more slices than one may, so the list shrinks with the backlog.
    private static void Append(List<IdRange> ranges, IdRange range)
    {
        if (ranges is [.., var last] && last.Slices + range.Slices <= RangeSlicesMax)
            ranges[^1] = last with { Slices = last.Slices + range.Slices, Content = Add(last.Content, range.Content) };
        else
            ranges.Add(range);
    }

    private IEnumerable<WantedSlice> Read(List<IdRange> ranges, int at) =>
        catalog.ReadWanted(at == 0 ? default : ranges[at].First, at + 1 < ranges.Count ? ranges[at + 1].First : SliceId.MaxValue);

    // The snapshots decide only about slices that the present has given up.
    private void Update(Goal goal)
    {
        var hasOtherSnapshots = _goal?.Snapshots.SequenceEqual(goal.Snapshots) != true;
        _goal = goal;
        if (!_ranges.Exists(IsOutdated)) return;
        var updated = new List<IdRange>(_ranges.Count + 1);
        foreach (var (at, range) in _ranges.Index())
        {
            if (!IsOutdated(range)) Append(updated, range);
            else foreach (var wanted in Read(_ranges, at)) Append(updated, RangeOf(wanted, goal));
        }

        _ranges = updated.Count > 0 ? updated : [default];

        bool IsOutdated(IdRange range) => range.IsStale || hasOtherSnapshots && range.Content.HistoryFrom > 0;
    }

    private readonly record struct IdRange(SliceId First, int Slices, PointContent Content, bool IsStale)
    {
        public static IdRange Unknown => new(default, 0, default, IsStale: true);
    }
}
