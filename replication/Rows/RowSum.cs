namespace Gateway.Replication.Rows;

/// <summary>The number of some rows, and the wrapping sum of their <see cref="RowHash"/>.</summary>
public readonly record struct RowSum(long Count, ulong SetHash)
{
    public static RowSum operator +(RowSum left, RowSum right) => new(left.Count + right.Count, unchecked(left.SetHash + right.SetHash));

    public static RowSum operator -(RowSum left, RowSum right) => new(left.Count - right.Count, unchecked(left.SetHash - right.SetHash));

    public static RowSum Of(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => new(1, RowHash.Of(key, value));

    /// <summary>Of the rows that a batch puts.</summary>
    public static RowSum Of(RowBatchReader puts)
    {
        RowSum sum = default;
        while (puts.MoveNext()) sum += Of(puts.Key, puts.Value);
        return sum;
    }

    /// <summary>Reads all rows.</summary>
    public static RowSum Read(IRowReader rows, CancellationToken cancellation)
    {
        RowSum sum = default;
        using var cursor = rows.OpenCursor();
        for (var found = cursor.Seek(default); found; found = cursor.MoveNext())
        {
            cancellation.ThrowIfCancellationRequested();
            sum += Of(cursor.Key, cursor.Value);
        }

        return sum;
    }

    public override string ToString() => $"{Count} rows with the hash {SetHash:x16}";
}
