using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Gateway.Replication.Rows.Pages;

/// <summary>Walks the rows of a table, as long as a reader keeps its pages.</summary>
internal sealed unsafe class LmdbCursor(IPageReader reader, LmdbTree tree) : IRowCursor
{
    private LmdbPath _path = new(tree);
    private Lmdb.Bytes _key;
    private Lmdb.Bytes _value;
    private bool _isPositioned;
    private bool _isDisposed;

    public ReadOnlySpan<byte> Key => HasRow ? _key.Span : throw NoRow();

    public ReadOnlySpan<byte> Value => HasRow ? _value.Span : throw NoRow();

    private bool IsOpen => !_isDisposed && reader.IsOpen;

    private bool HasRow => _key.Data != null && IsOpen;

    public bool Seek(ReadOnlySpan<byte> key)
    {
        ObjectDisposedException.ThrowIf(!IsOpen, this);
        _path.Seek(key);
        return Read();
    }

    public bool MoveNext()
    {
        if (!_isPositioned) return Seek(default);
        if (_key.Data == null) return false;
        ObjectDisposedException.ThrowIf(!IsOpen, this);
        _path.MoveNext();
        return Read();
    }

    public void Dispose() => _isDisposed = true;

    private static InvalidOperationException NoRow() => new("The cursor is not positioned on a row.");

    private static Lmdb.Bytes Keep(ReadOnlySpan<byte> mapped) =>
        new(Unsafe.AsPointer(ref MemoryMarshal.GetReference(mapped)), mapped.Length);

    private bool Read()
    {
        (_key, _value) = !_path.IsAtEnd && tree.TryReadRow(_path.Leaf, _path.Slot, out var key, out var value)
            ? (Keep(key), Keep(value))
            : default;
        _isPositioned = true;
        return _key.Data != null;
    }
}

/// <summary>Keeps pages mapped and unchanged while it is open.</summary>
internal interface IPageReader
{
    bool IsOpen { get; }
}
