namespace Gateway.Replication.Rows;

/// <summary>A cursor of a read transaction; closed with it at the latest.</summary>
internal sealed unsafe class LmdbCursor(LmdbReader reader, uint table, nint handle, int keyBytesMax) : IRowCursor
{
    private nint _handle = handle;
    private Lmdb.Bytes _key;
    private Lmdb.Bytes _value;
    private bool _ended;

    public ReadOnlySpan<byte> Key => _key.Data == null ? throw NoRow() : _key.Span;

    public ReadOnlySpan<byte> Value => _key.Data == null ? throw NoRow() : _value.Span;

    private LmdbMoves Moves =>
        _handle != 0 ? new(_handle, keyBytesMax, reader.Damage) : throw new ObjectDisposedException(nameof(LmdbCursor));

    public bool Seek(ReadOnlySpan<byte> key) => Stand(Moves.TrySeek(key, out var found, out var value), found, value);

    public bool MoveNext() => !_ended && Stand(Moves.TryMove(Lmdb.CursorMove.Next, out var key, out var value), key, value);

    public void Dispose()
    {
        if (_handle == 0) return;
        reader.Close(this, table, _handle);
        _handle = 0;
        _key = default;
    }

    private static InvalidOperationException NoRow() => new("The cursor is not positioned on a row.");

    private bool Stand(bool isRow, Lmdb.Bytes key, Lmdb.Bytes value)
    {
        _ended = !isRow;
        _key = isRow ? key : default;
        _value = value;
        return isRow;
    }
}
