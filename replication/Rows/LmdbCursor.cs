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

    public bool Seek(ReadOnlySpan<byte> key)
    {
        if (key.IsEmpty) return Move(default, Lmdb.CursorMove.First);
        fixed (byte* data = key) return Move(new Lmdb.Bytes(data, key.Length), Lmdb.CursorMove.SetRange);
    }

    public bool MoveNext() => !_ended && Move(default, Lmdb.CursorMove.Next);

    public void Dispose()
    {
        if (_handle == 0) return;
        reader.Close(this, table, _handle);
        _handle = 0;
        _key = default;
    }

    private static InvalidOperationException NoRow() => new("The cursor is not positioned on a row.");

    private bool Move(Lmdb.Bytes key, Lmdb.CursorMove move)
    {
        ObjectDisposedException.ThrowIf(_handle == 0, this);
        Lmdb.Bytes value;
        var result = Lmdb.MoveCursor(_handle, &key, &value, move);

        // What the store keeps beside the rows sorts behind all of them: it is the end.
        _ended = result == Lmdb.NotFound || (result == 0 && key.Length > (nuint)keyBytesMax);
        if (!_ended) reader.Damage.CheckRead(result, "cursor_get");
        _key = _ended ? default : key;
        _value = value;
        return !_ended;
    }
}
