namespace Gateway.Replication.Rows.Buffers;

/// <summary>A write buffer as it was published once. It never changes.</summary>
internal sealed class BufferVersion(RowBuffer buffer, ChangedTables tables, LmdbMeta meta)
{
    public RowBuffer Buffer => buffer;

    public LmdbMeta Meta => meta;

    public TableChanges this[int table] => tables[table];

    /// <inheritdoc cref="RowBuffer.Find"/>
    public bool? Find(int table, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) => buffer.Find(tables[table], key, out value);

    /// <summary>Takes over a cursor of the rows below.</summary>
    public IRowCursor OpenCursor(int table, IRowCursor below) =>
        tables[table] == default ? below : new BufferCursor(buffer.Trees, tables[table], below);
}
