namespace Gateway.Replication.Rows.Buffers;

/// <summary>The rows as their writer sees and changes them, until it publishes the changes or drops them. It is used many times.</summary>
internal sealed class RowTransaction
{
    private BufferedFile _file = null!;
    private RowBuffer _buffer = null!;
    private LmdbSnapshot? _below;
    private IRowCursor? _cursor;

    public bool IsOpen => _below is not null;

    /// <inheritdoc cref="BufferedFile.Begin" path="/exception"/>
    public void Begin(BufferedFile file) => (_buffer, _below) = (_file = file).Begin();

    public bool TryGet(int table, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value) =>
        _buffer.FindStaged(table, key, out value) ?? _below!.TryGet(table, key, out value);

    public void Put(int table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => _buffer.Put(table, key, value);

    public void DeleteRow(ReadOnlySpan<byte> key) => _buffer.Delete(LmdbEnvironment.RowsTable, key, _cursor ??= _below!.OpenCursor());

    public void Clear(int table) => _buffer.Clear(table);

    /// <inheritdoc cref="BufferedFile.End"/>
    public void End(in LmdbMeta? meta)
    {
        if (_below is null) return;
        _below.Dispose();
        (_below, _cursor) = (null, null);
        _file.End(meta);
    }
}
