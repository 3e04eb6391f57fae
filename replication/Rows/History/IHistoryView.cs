namespace Gateway.Replication.Rows.History;

/// <summary>Rows as they were at the end of a moment, and what has gone since.</summary>
public interface IHistoryView : IRowView
{
    /// <summary>Finds rows that were there after the moment and are not there now. Of too many, those that went last.</summary>
    /// <param name="prefix">Their keys begin with it. Rows of this kind must have a history.</param>
    /// <param name="countMax">How many are found, at most.</param>
    /// <param name="isWanted">Other rows do not count; null for all.</param>
    IReadOnlyList<GoneRow> FindGone(ReadOnlySpan<byte> prefix, int countMax, Predicate<GoneRow>? isWanted = null);

    /// <summary>Finds a row as it was at the end of a later moment. After the last one it is the present one.</summary>
    bool TryGet(ReadOnlySpan<byte> key, uint later, out ReadOnlySpan<byte> value);

    /// <summary>Number of the moment in which a row changed first since then. Null if it has not, or if its kind has no history.</summary>
    uint? FindChange(ReadOnlySpan<byte> key);

    /// <summary>Visits the earlier values of rows whose keys begin with the prefix, at least those since the moment.</summary>
    void VisitOldValues(ReadOnlySpan<byte> prefix, OldValueVisitor visit);
}

/// <summary>Gets a value that a row had at the end of some moments.</summary>
/// <param name="key">Of the row.</param>
/// <param name="value">Not empty.</param>
/// <param name="from">Number of the first of these moments; 0 if that is not known.</param>
/// <param name="before">Number of the moment in which the row changed.</param>
public delegate void OldValueVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, uint from, uint before);

/// <summary>A row that no longer exists.</summary>
/// <param name="Key">Its key.</param>
/// <param name="Value">Its last value.</param>
/// <param name="Gone">Number of the moment in which it was deleted.</param>
/// <param name="Made">Number of the moment in which it got the value. It may be 0 if that was not after the moment of the view.</param>
public sealed record GoneRow(byte[] Key, byte[] Value, uint Gone, uint Made);
