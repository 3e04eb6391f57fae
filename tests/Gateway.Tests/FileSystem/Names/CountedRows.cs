using Gateway.Replication.Rows;

namespace Gateway.Tests.FileSystem.Names;

/// <summary>Counts the rows that are read from a view, by key or with a cursor.</summary>
internal sealed class CountedRows(IRowView rows) : IRowView
{
    public int Reads { get; private set; }

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => Count(rows.TryGet(key, out value));

    public IRowCursor OpenCursor() => new Cursor(this, rows.OpenCursor());

    public void Dispose() => rows.Dispose();

    private bool Count(bool isFound)
    {
        Reads++;
        return isFound;
    }

    private sealed class Cursor(CountedRows counted, IRowCursor cursor) : IRowCursor
    {
        public ReadOnlySpan<byte> Key => cursor.Key;

        public ReadOnlySpan<byte> Value => cursor.Value;

        public bool Seek(ReadOnlySpan<byte> key) => counted.Count(cursor.Seek(key));

        public bool MoveNext() => counted.Count(cursor.MoveNext());

        public void Dispose() => cursor.Dispose();
    }
}
