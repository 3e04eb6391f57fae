using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>Opens the rows of a volume as they were at a point in time.</summary>
internal static class HistoricalRows
{
    /// <summary>There are no rows if the history does not reach back to the time.</summary>
    /// <param name="isIncomplete">True if the rows are not available yet, because old values are still being loaded.</param>
    public static IRowView Open(IVolumeStore store, long second, out bool isIncomplete)
    {
        isIncomplete = false;
        using var rows = store.OpenSnapshot();
        return PointInTime.TryFind(rows, second, out var time) ? Open(store, time, out isIncomplete) : new RowList([]);
    }

    /// <inheritdoc cref="Open(IVolumeStore, long, out bool)"/>
    public static IRowView Open(IVolumeStore store, PointInTime time, out bool isIncomplete)
    {
        var past = new HistoryStore(store, time);
        var opened = past.OpenSnapshot();
        isIncomplete = past.IsIncomplete;
        return opened;
    }
}
