using System.Buffers;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// Says which old values a view can still need. To be asked about all old values of some runs, in the order of their keys.
/// </summary>
/// <param name="floor">This moment and later ones can be read.</param>
/// <param name="named">So can these.</param>
internal sealed class NeededOldValues(uint floor, SnapshotTable named)
{
    private readonly ArrayBufferWriter<byte> _row = new(OldValueKey.BytesMax);
    private uint _before;

    /// <param name="key">Of the old value.</param>
    /// <param name="earlier">
    /// The last snapshot before the runs. Without it, the first old value of each row counts as needed if there is any earlier name.
    /// </param>
    public bool IsNeeded(ReadOnlySpan<byte> key, IHistoryView? earlier = null)
    {
        var moment = OldValueKey.MomentOf(key);
        if (!OldValueKey.IsOf(key, _row.WrittenSpan))
        {
            _row.ResetWrittenCount();
            _row.Write(OldValueKey.RowOf(key));
            _before = earlier?.FindChange(_row.WrittenSpan) is { } changed && changed < moment ? changed : 0;
        }

        // An old value is that of all moments since the old value before it. It is needed if one of them can be read.
        var isNeeded = moment > floor || named.HasAny(_before, moment);
        _before = moment;
        return isNeeded;
    }
}
