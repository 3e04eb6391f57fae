using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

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

    // The nodes are not asked for a dropped slice, because they would report it as damaged.
    public override ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default)
    {
        using var rows = Present.OpenSnapshot();
        return DroppedSlices.Contains(rows, slice.Id)
            ? ValueTask.FromResult(StoreOutcome.Dropped)
            : base.ReadSliceAsync(slice, offset, destination, cancellation);
    }
}
