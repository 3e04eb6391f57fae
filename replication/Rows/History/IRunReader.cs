namespace Gateway.Replication.Rows.History;

/// <summary>Reads the old values of one run, or of several merged ones. Not thread-safe. A view disposes its readers.</summary>
internal interface IRunReader : IDisposable
{
    /// <summary>Number of the first run.</summary>
    uint First { get; }

    /// <summary>Number of the last run.</summary>
    uint Last { get; }

    /// <summary>Walks the old values in the order of their keys (<see cref="OldValueKey"/>).</summary>
    IRowCursor OpenCursor();
}
