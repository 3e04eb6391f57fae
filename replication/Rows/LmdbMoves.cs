namespace Gateway.Replication.Rows;

/// <summary>Moves a cursor of LMDB, and checks every row on which the result depends.</summary>
/// <remarks>
/// A damaged key, in a leaf or in a page above, misleads the search for a row that is there. So a search that does not find the very key
/// also checks the row before: if two intact neighbours enclose the key, there is no row between them.
/// </remarks>
/// <param name="keyBytesMax">Of the table. A longer key is behind the last row.</param>
internal readonly unsafe struct LmdbMoves(nint cursor, int keyBytesMax, LmdbDamage damage)
{
    /// <summary>Finds one row, and leaves the cursor on it.</summary>
    /// <exception cref="LmdbException">The rows are damaged.</exception>
    public bool TryFind(ReadOnlySpan<byte> wanted, out Lmdb.Bytes value)
    {
        if (TryReach(wanted, out var key, out value, out var isAtEnd) && key.Span.SequenceEqual(wanted)) return true;
        CheckBefore(wanted, isAtEnd);
        value = default;
        return false;
    }

    /// <inheritdoc cref="IRowCursor.Seek"/>
    /// <exception cref="LmdbException">The rows are damaged.</exception>
    public bool TrySeek(ReadOnlySpan<byte> wanted, out Lmdb.Bytes key, out Lmdb.Bytes value)
    {
        if (wanted.IsEmpty) return TryMove(Lmdb.CursorMove.First, out key, out value);

        var isRow = TryReach(wanted, out key, out value, out var isAtEnd);
        if (isRow && key.Span.SequenceEqual(wanted)) return true;

        var hasBefore = CheckBefore(wanted, isAtEnd);
        Lmdb.Bytes again = default;
        if (isRow) Move(hasBefore ? Lmdb.CursorMove.Next : Lmdb.CursorMove.First, ref again, out _);
        return isRow;
    }

    /// <summary>False behind the last row.</summary>
    /// <exception cref="LmdbException">The rows are damaged.</exception>
    public bool TryMove(Lmdb.CursorMove move, out Lmdb.Bytes key, out Lmdb.Bytes value)
    {
        key = default;
        return Move(move, ref key, out value) && IsRow(key, ref value);
    }

    private bool TryReach(ReadOnlySpan<byte> wanted, out Lmdb.Bytes key, out Lmdb.Bytes value, out bool isAtEnd)
    {
        fixed (byte* data = wanted)
        {
            key = new Lmdb.Bytes(data, wanted.Length);
            isAtEnd = !Move(Lmdb.CursorMove.SetRange, ref key, out value);
        }

        if (isAtEnd || !IsRow(key, ref value)) return false;
        return key.Span.SequenceCompareTo(wanted) >= 0 ? true : throw damage.Note("a search has ended before its key");
    }

    // Leaves the cursor on what is before. False if there is nothing.
    private bool CheckBefore(ReadOnlySpan<byte> wanted, bool isAtEnd)
    {
        Lmdb.Bytes key = default;
        if (!Move(isAtEnd ? Lmdb.CursorMove.Last : Lmdb.CursorMove.Previous, ref key, out var value)) return false;
        if (IsRow(key, ref value) && key.Span.SequenceCompareTo(wanted) >= 0) throw damage.Note("a search has ended behind its key");
        return true;
    }

    private bool Move(Lmdb.CursorMove move, ref Lmdb.Bytes key, out Lmdb.Bytes value)
    {
        Lmdb.Bytes movedKey = key, movedValue = default;
        var result = Lmdb.MoveCursor(cursor, &movedKey, &movedValue, move);
        key = movedKey;
        value = movedValue;
        if (result == Lmdb.NotFound) return false;
        damage.CheckRead(result, "cursor_get");
        return true;
    }

    private bool IsRow(in Lmdb.Bytes key, ref Lmdb.Bytes value)
    {
        if (key.Length > (nuint)keyBytesMax)
            return LmdbMeta.IsBesideRows(key) ? false : throw damage.Note("a key is too long");
        if (!damage.HasChecksums) return value.Length <= RowLimits.ValueBytesMax ? true : throw damage.Note("a value is too long");
        return LmdbValue.TryUnwrap(key, ref value) ? true : throw damage.Note("a row does not match its checksum");
    }
}
