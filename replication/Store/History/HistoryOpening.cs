using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

internal static class HistoryOpening
{
    /// <summary>Opens a view of the history if the history reaches back to it.</summary>
    /// <param name="present">Opens the committed rows.</param>
    /// <param name="earlier">Opens the rows of a moment; null while some of them are missing.</param>
    /// <param name="at">The moment.</param>
    /// <param name="rows">The view, if the outcome is Ok.</param>
    public static StoreOutcome Open(Func<IRowSnapshot> present, Func<IRowView?> earlier, in Moment at, out IRowView? rows)
    {
        // The floor is looked at last, because old values may go with it while the view is opened.
        rows = earlier();
        if (IsKept(present, at)) return rows is null ? StoreOutcome.Unavailable : StoreOutcome.Ok;
        rows?.Dispose();
        rows = null;
        return StoreOutcome.Pruned;
    }

    private static bool IsKept(Func<IRowSnapshot> open, in Moment at)
    {
        using var rows = open();
        var number = at.Number;
        return HistoryRow.Find(rows) is { } history
            && (number >= history.Floor || Snapshot.ReadAll(rows).Exists(named => named.Number == number));
    }
}
