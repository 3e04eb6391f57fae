using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>A volume at a point in time, as clients see it. Only snapshots show the files that have no history.</summary>
/// <remarks>Any thread. There are no rows if the history no longer reaches the time, or while old values are still being loaded.</remarks>
internal sealed class HistoryStore(IVolumeStore present, PointInTime time) : ReadOnlyStore(present)
{
    public override IRowView OpenSnapshot()
    {
        if (Present.OpenHistory(time.Moment, out var rows) == StoreOutcome.Unavailable) IsIncomplete = true;
        return rows is null ? new RowList([]) : time.IsOfSnapshot ? rows : WindowView.Of((IHistoryView)rows);
    }
}
