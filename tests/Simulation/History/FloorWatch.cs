using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Simulation.History;

/// <summary>Follows what is committed, and checks H6 whenever the floor moves and whenever a slice is freed.</summary>
internal sealed class FloorWatch
{
    private readonly Dictionary<SliceId, uint> _deaths = [];
    private HistoryRow? _history;
    private uint _floor;

    public void Follow(JournalEntry entry)
    {
        if (entry.Type != JournalEntryType.Transaction) return;
        for (var rows = TransactionRecord.ReadRows(entry.Payload.Span); rows.MoveNext();)
        {
            if (rows.Key.SequenceEqual(HistoryRow.Key)) Follow(rows.Change == RowChange.Put ? HistoryRow.Read(rows.Value) : null);
            else if (rows.Change == RowChange.Put && SystemRows.TryReadLiveSliceKey(rows.Key, out var slice)) Follow(slice, rows.Value);
        }
    }

    /// <summary>To be called before the nodes delete a slice.</summary>
    public void Free(SliceId slice)
    {
        if (_history is null || !_deaths.TryGetValue(slice, out var death) || death <= _history.Floor) return;
        throw new ViolationException($"H6: slice {slice} died in moment {death}, and is freed at floor {_history.Floor}");
    }

    private void Follow(HistoryRow? history)
    {
        _history = history;
        if (history is null) return;
        if (history.Floor < _floor) throw new ViolationException($"H6: the floor goes back from {_floor} to {history.Floor}");
        _floor = history.Floor;
    }

    private void Follow(SliceId slice, ReadOnlySpan<byte> value)
    {
        if (SystemRows.TryReadDeath(value, out var death)) _deaths[slice] = death;
        else _deaths.Remove(slice);
    }
}
