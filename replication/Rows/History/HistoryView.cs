namespace Gateway.Replication.Rows.History;

/// <summary>
/// The rows as they were at the end of a moment. A row's value was the oldest one that was kept after the moment, or is the present one if
/// none was. Rows without history are the present ones.
/// </summary>
/// <param name="present">The present rows.</param>
/// <param name="runs">All runs with old values from after the moment, oldest first. The view disposes them.</param>
/// <param name="moment">Number of the moment.</param>
internal sealed class HistoryView(IRowSnapshot present, IReadOnlyList<IRunReader> runs, uint moment) : IHistoryView
{
    private readonly IRowCursor?[] _cursors = new IRowCursor?[runs.Count];

    /// <summary>Opens the view. Takes over the snapshot and the runs, also when it returns null because some runs are missing.</summary>
    /// <param name="present">The present rows.</param>
    /// <param name="runs">Runs in ascending order. They may overlap.</param>
    /// <param name="at">The moment.</param>
    /// <param name="lastRun">Number of the run that is being written.</param>
    public static HistoryView? Open(IRowSnapshot present, IReadOnlyList<IRunReader> runs, in Moment at, uint lastRun)
    {
        var view = new HistoryView(present, runs, at.Number);
        var next = (ulong)at.Run;
        foreach (var run in runs)
        {
            if (run.First > next) break;
            next = Math.Max(next, (ulong)run.Last + 1);
        }

        if (next > lastRun) return view;
        view.Dispose();
        return null;
    }

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => TryGet(key, moment, out value);

    public bool TryGet(ReadOnlySpan<byte> key, uint later, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (key.IsEmpty || key.Length > RowLimits.KeyBytesMax) return false;
        if (later == uint.MaxValue || FindOldValue(key, later) is not { } cursor) return present.TryGet(key, out value);
        value = cursor.Value;
        return !value.IsEmpty;
    }

    public uint? FindChange(ReadOnlySpan<byte> key) => FindOldValue(key, moment) is { } cursor ? OldValueKey.MomentOf(cursor.Key) : null;

    public IRowCursor OpenCursor() =>
        new HistoryCursor(present.OpenCursor(), [.. runs.Select(run => run.OpenCursor())], moment);

    public IReadOnlyList<GoneRow> FindGone(ReadOnlySpan<byte> prefix, int countMax, Predicate<GoneRow>? isWanted = null)
    {
        var newest = new PriorityQueue<GoneRow, uint>();
        GoneRow? last = null;
        Span<byte> buffer = stackalloc byte[RowLimits.KeyBytesMax];
        scoped ReadOnlySpan<byte> row = default;
        var changed = 0u;
        using var oldValues = new MergedRuns([.. runs], prefix, disposesRuns: false);
        while (oldValues.MoveNext() && oldValues.Key.StartsWith(prefix))
        {
            // The old values of a row are neighbours. The last one that is not empty is what the row was before it went.
            var number = OldValueKey.MomentOf(oldValues.Key);
            if (!OldValueKey.IsOf(oldValues.Key, row))
            {
                End();
                var next = OldValueKey.RowOf(oldValues.Key);
                next.CopyTo(buffer);
                row = buffer[..next.Length];
                changed = 0;
            }

            if (number > moment && !oldValues.Value.IsEmpty) last = new GoneRow(row.ToArray(), oldValues.Value.ToArray(), number, changed);
            changed = number;
        }

        End();
        return [.. newest.UnorderedItems.OrderByDescending(one => one.Priority).Select(one => one.Element)];

        void End()
        {
            if (last is not null && !present.TryGet(last.Key, out _) && isWanted?.Invoke(last) != false) newest.Enqueue(last, last.Gone);
            if (newest.Count > countMax) newest.Dequeue();
            last = null;
        }
    }

    public void VisitOldValues(ReadOnlySpan<byte> prefix, OldValueVisitor visit)
    {
        Span<byte> buffer = stackalloc byte[RowLimits.KeyBytesMax];
        var (length, from) = (0, 0u);
        using var oldValues = new MergedRuns([.. runs], prefix, disposesRuns: false);
        while (oldValues.MoveNext() && oldValues.Key.StartsWith(prefix))
        {
            var row = OldValueKey.RowOf(oldValues.Key);
            if (!row.SequenceEqual(buffer[..length]))
            {
                row.CopyTo(buffer);
                (length, from) = (row.Length, 0);
            }

            // Runs may overlap, and then have an old value twice.
            var before = OldValueKey.MomentOf(oldValues.Key);
            if (from < before && !oldValues.Value.IsEmpty) visit(row, oldValues.Value, from, before);
            from = before;
        }
    }

    public void Dispose()
    {
        foreach (var cursor in _cursors) cursor?.Dispose();
        foreach (var run in runs) run.Dispose();
        present.Dispose();
    }

    // The first one from after a moment.
    private IRowCursor? FindOldValue(ReadOnlySpan<byte> key, uint after)
    {
        Span<byte> buffer = stackalloc byte[OldValueKey.BytesMax];
        var next = buffer[..OldValueKey.Write(key, after + 1, buffer)];
        for (var run = 0; run < _cursors.Length; run++)
        {
            var cursor = _cursors[run] ??= runs[run].OpenCursor();
            if (cursor.Seek(next) && OldValueKey.IsOf(cursor.Key, key)) return cursor;
        }

        return null;
    }
}
