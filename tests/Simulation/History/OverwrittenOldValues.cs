using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Simulation.History;

/// <summary><see cref="WrongRule.OldValueOverwritten"/>: keeps what a row was before its last change in a moment.</summary>
internal static class OverwrittenOldValues
{
    public static void Stage(IRowStore rows, RowBatchReader batch, in AppliedPosition position)
    {
        // Only published rows can be read here.
        rows.Publish();
        var last = Find(rows, batch);
        rows.Stage(batch, position);
        if (last.Changes > 0) rows.StageRun(rows.OpenRun.Number, new RowBatchReader(last.Written));
    }

    private static RowBatchWriter Find(IRowStore rows, RowBatchReader batch)
    {
        using var published = rows.OpenSnapshot();
        var rule = new HistoryRule();
        rule.Load(published);
        var found = new RowBatchWriter();
        var key = new byte[OldValueKey.BytesMax];
        for (var run = rule.Run; batch.MoveNext(); run = rule.Run)
        {
            if (rule.Run != run) found.Clear();
            if (rule.Keeps(batch.Key) && published.TryGet(batch.Key, out var old))
                found.Put(key.AsSpan(0, OldValueKey.Write(batch.Key, rule.Moment, key)), old);
            if (batch.Change == RowChange.Put) rule.Follow(batch.Key, batch.Value);
            else if (batch.Change == RowChange.Delete) rule.Follow(batch.Key);
        }

        return found;
    }
}
