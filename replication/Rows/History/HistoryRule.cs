namespace Gateway.Replication.Rows.History;

/// <summary>
/// Says which old values a copy keeps, and where. It follows the rows of the store that are applied, so every copy of a volume keeps the
/// same ones.
/// </summary>
internal sealed class HistoryRule
{
    private RowKinds _kinds = RowKinds.None;

    /// <summary>Number of the present moment; 0 before the first.</summary>
    public uint Moment { get; private set; }

    /// <summary>The run that takes old values now.</summary>
    public uint Run { get; private set; }

    /// <summary>Goes back to the state before the first row.</summary>
    public void Reset()
    {
        _kinds = RowKinds.None;
        (Moment, Run) = (0, 0);
    }

    public void CopyFrom(HistoryRule other) => (_kinds, Moment, Run) = (other._kinds, other.Moment, other.Run);

    /// <summary>True when the row's old value is to be kept.</summary>
    public bool Keeps(ReadOnlySpan<byte> key) => Moment != 0 && _kinds.Has(key[0]);

    /// <summary>Reads the state that committed rows have left.</summary>
    public void Load(IRowReader rows)
    {
        _kinds = HistoryRow.Find(rows)?.Kinds ?? RowKinds.None;
        Begin(History.Moment.FindPresent(rows));
    }

    /// <summary>To be called with each row that is put.</summary>
    public void Follow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (key[0] != 0) return;
        if (key.SequenceEqual(History.Moment.PresentKey)) Begin(History.Moment.ReadPresent(value));
        else if (key.SequenceEqual(HistoryRow.Key)) _kinds = HistoryRow.Read(value).Kinds;
    }

    /// <summary>To be called with each row that is deleted.</summary>
    public void Follow(ReadOnlySpan<byte> key)
    {
        if (key.SequenceEqual(HistoryRow.Key)) _kinds = RowKinds.None;
    }

    private void Begin(in History.Moment moment) => (Moment, Run) = (moment.Number, moment.Run);
}
