using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>A volume as it was at the end of a moment.</summary>
/// <remarks>
/// Any thread. If the history no longer reaches back to the moment, the volume has no rows. It has none either while old values are
/// still being loaded.
/// </remarks>
public sealed class HistoryStore(IVolumeStore present, Moment moment) : ReadOnlyStore(present)
{
    public override IRowView OpenSnapshot()
    {
        var outcome = Present.OpenHistory(moment, out var rows);
        if (outcome == StoreOutcome.Unavailable) IsIncomplete = true;
        return rows ?? new RowList([]);
    }
}
