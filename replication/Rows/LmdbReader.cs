namespace Gateway.Replication.Rows;

/// <summary>A read transaction and its cursors, reused by one snapshot after another.</summary>
internal sealed class LmdbReader(nint transaction, LmdbDamage damage)
{
    private readonly List<LmdbCursor> _open = [];
    private readonly List<(uint Table, nint Handle)> _idle = [];

    public nint Transaction { get; } = transaction;

    public LmdbDamage Damage { get; } = damage;

    /// <param name="table">The table that the cursor walks.</param>
    /// <param name="keyBytesMax">A longer key is behind the last row.</param>
    public LmdbCursor OpenCursor(uint table, int keyBytesMax)
    {
        var cursor = new LmdbCursor(this, table, TakeHandle(table), keyBytesMax);
        _open.Add(cursor);
        return cursor;
    }

    /// <inheritdoc cref="LmdbMoves.TryFind"/>
    public bool TryFind(uint table, int keyBytesMax, ReadOnlySpan<byte> key, out Lmdb.Bytes value)
    {
        var handle = TakeHandle(table);
        _idle.Add((table, handle));
        return new LmdbMoves(handle, keyBytesMax, Damage).TryFind(key, out value);
    }

    public void Close(LmdbCursor cursor, uint table, nint handle)
    {
        _open.Remove(cursor);
        _idle.Add((table, handle));
    }

    public void CloseCursors()
    {
        for (var i = _open.Count - 1; i >= 0; i--) _open[i].Dispose();
    }

    public void End()
    {
        CloseCursors();
        foreach (var (_, handle) in _idle) Lmdb.CloseCursor(handle);
        _idle.Clear();
        Lmdb.Abort(Transaction);
    }

    private nint TakeHandle(uint table)
    {
        for (var i = _idle.Count - 1; i >= 0; i--)
        {
            if (_idle[i].Table != table) continue;
            var handle = _idle[i].Handle;
            _idle.RemoveAt(i);
            Lmdb.Check(Lmdb.RenewCursor(Transaction, handle), "cursor_renew");
            return handle;
        }

        Lmdb.Check(Lmdb.OpenCursor(Transaction, table, out var opened), "cursor_open");
        return opened;
    }
}
