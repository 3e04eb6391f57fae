namespace Gateway.Replication.Rows.History;

/// <summary>Reads a run that still has a table in the rows' file. The snapshot that it belongs to ends it.</summary>
internal sealed class LmdbRunReader(LmdbSnapshot rows, uint run) : IRunReader
{
    public uint First => run;

    public uint Last => run;

    public IRowCursor OpenCursor() => rows.OpenCursor(LmdbHistory.TableOf(run));

    public void Dispose()
    {
    }
}
