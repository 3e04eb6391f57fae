namespace Gateway.Replication.Rows;

/// <summary>A few rows that are generated on demand, in the order of their keys.</summary>
public sealed class RowList(IReadOnlyList<(byte[] Key, byte[] Value)> rows) : IRowView
{
    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var at = Find(key);
        var found = at < rows.Count && key.SequenceEqual(rows[at].Key);
        value = found ? rows[at].Value : default;
        return found;
    }

    public IRowCursor OpenCursor() => new Cursor(this);

    public void Dispose()
    {
    }

    // The first row whose key is not less.
    private int Find(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, rows.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (rows[middle].Key.AsSpan().SequenceCompareTo(key) < 0) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    private sealed class Cursor(RowList list) : IRowCursor
    {
        private int _at = -1;

        public ReadOnlySpan<byte> Key => Row.Key;

        public ReadOnlySpan<byte> Value => Row.Value;

        private (byte[] Key, byte[] Value) Row => _at >= 0 && _at < list.Count
            ? list[_at]
            : throw new InvalidOperationException("The cursor is not positioned on a row.");

        public bool Seek(ReadOnlySpan<byte> key)
        {
            _at = list.Find(key);
            return _at < list.Count;
        }

        public bool MoveNext()
        {
            if (_at < list.Count) _at++;
            return _at < list.Count;
        }

        public void Dispose()
        {
        }
    }

    private int Count => rows.Count;

    private (byte[] Key, byte[] Value) this[int at] => rows[at];
}
