using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>A read transaction as a view of the rows.</summary>
internal sealed class LmdbSnapshot(LmdbEnvironment environment, LmdbReader reader, RunFiles runs) : IRowSnapshot
{
    private LmdbReader? _reader = reader;
    private LmdbMeta? _meta;
    private List<IRunReader>? _runs;

    public AppliedPosition Position => Meta.Position;

    public long Count => Meta.Count;

    public ulong SetHash => Meta.SetHash;

    public LmdbReader Reader => _reader ?? throw new ObjectDisposedException(nameof(LmdbSnapshot));

    public LmdbMeta Meta
    {
        get
        {
            if (_meta is { } known) return known;
            var meta = LmdbMeta.Read(Reader, environment.Table);
            _meta = meta;
            return meta;
        }
    }

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        value = default;
        if (key.IsEmpty || key.Length > RowLimits.KeyBytesMax || !Reader.TryFind(environment.Table, key, out var found)) return false;
        value = found.Span;
        return true;
    }

    public void NoteDamage(string problem) => Reader.Damage.Note(problem);

    public IRowCursor? OpenRun(uint run)
    {
        if (HasTable(run)) return Reader.OpenCursor(LmdbHistory.TableOf(environment, run), OldValueKey.BytesMax);
        if (runs.EnterOnly(run) is not { } reader) return null;
        (_runs ??= []).Add(reader);
        return reader.OpenCursor();
    }

    /// <summary>True if the old values of a whole run are in the rows' file.</summary>
    public bool HasTable(uint run)
    {
        var open = Moment.FindPresent(this).Run;

        // Rows without a position are being built from a checkpoint, and their old values are not there yet.
        var isBuilding = Meta.Position.Index == 0 && Count > 0;
        return !isBuilding && run >= Math.Max(1, Meta.WholeSince) && run <= open && run >= LmdbHistory.OldestTable(open);
    }

    /// <summary>Reads a run for which <see cref="HasTable"/> is true.</summary>
    public IRunReader OpenTable(uint run) => new LmdbRunReader(Reader, LmdbHistory.TableOf(environment, run), run);

    /// <summary>The rows as they were at the end of a moment. Takes over the snapshot.</summary>
    public HistoryView? AsOf(in Moment moment)
    {
        try
        {
            // A run that leaves the rows' file is in a file of its own before. So the files are looked at after the snapshot was taken.
            var open = Moment.FindPresent(this).Run;
            var found = runs.Enter(moment.Run);
            var first = found.Count == 0 ? moment.Run : Math.Max(moment.Run, found[^1].Last + 1);
            for (var run = first; run <= open; run++)
            {
                if (HasTable(run)) found.Add(OpenTable(run));
            }

            return HistoryView.Open(this, found, moment, open);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public IRowCursor OpenCursor() => Reader.OpenCursor(environment.Table);

    public void Dispose()
    {
        if (_reader is not { } reader) return;
        reader.CloseCursors();
        foreach (var run in _runs ?? []) run.Dispose();
        _reader = null;
        environment.Leave(reader);
    }
}
