namespace Gateway.Replication.Rows.History;

/// <summary>Reads a run that still has a table in the rows' file. The snapshot that it belongs to ends it.</summary>
internal sealed class LmdbRunReader(LmdbReader reader, uint table, uint run) : IRunReader
{
    public uint First => run;

    public uint Last => run;

    public IRowCursor OpenCursor() => reader.OpenCursor(table, OldValueKey.BytesMax);

    public void Dispose()
    {
    }
}
