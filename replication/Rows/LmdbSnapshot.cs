using Gateway.Replication.Rows.Buffers;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows;

/// <summary>A version of the file and the write buffers over it, as a view of the rows.</summary>
internal sealed class LmdbSnapshot : IRowSnapshot, IPageReader
{
    private readonly LmdbEnvironment _environment;
    private readonly RunFiles _files;
    private readonly BufferVersion? _older;
    private readonly BufferVersion? _newer;
    private LmdbVersion? _version;
    private List<IRunReader>? _runs;

    public LmdbSnapshot(
        LmdbEnvironment environment, LmdbVersion version, RunFiles files, BufferVersion? older = null, BufferVersion? newer = null)
    {
        (_environment, _version, _files, _older, _newer) = (environment, version, files, older, newer);
        older?.Buffer.Hold();
        newer?.Buffer.Hold();
    }

    public AppliedPosition Position => Meta.Position;

    public long Count => Meta.Count;

    public ulong SetHash => Meta.SetHash;

    public bool IsOpen => _version is not null;

    public LmdbMeta Meta => (_newer ?? _older)?.Meta ?? Version.Meta;

    private LmdbVersion Version => _version ?? throw new ObjectDisposedException(nameof(LmdbSnapshot));

    public bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        value = default;
        return !key.IsEmpty && key.Length <= RowLimits.KeyBytesMax && TryGet(LmdbEnvironment.RowsTable, key, out value);
    }

    public bool TryGet(int table, ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var tree = Version.Tables[table];
        value = default;
        return _newer?.Find(table, key, out value) ?? _older?.Find(table, key, out value) ?? tree.TryGet(key, out value);
    }

    public void NoteDamage(string problem) => _environment.Damage.Note(problem);

    public IRowCursor? OpenRun(uint run)
    {
        if (HasTable(run)) return OpenCursor(LmdbHistory.TableOf(run));
        if (_files.EnterOnly(run) is not { } reader) return null;
        (_runs ??= []).Add(reader);
        return reader.OpenCursor();
    }

    /// <summary>True if the old values of a whole run are in the rows' file.</summary>
    public bool HasTable(uint run)
    {
        var (open, meta) = (Moment.FindPresent(this).Run, Meta);

        // Rows without a position are being built from a checkpoint, and their old values are not there yet.
        var isBuilding = meta.Position.Index == 0 && meta.Count > 0;
        return !isBuilding && run >= Math.Max(1, meta.WholeSince) && run <= open && run >= LmdbHistory.OldestTable(open);
    }

    /// <summary>Reads a run for which <see cref="HasTable"/> is true.</summary>
    public IRunReader OpenTable(uint run) => new LmdbRunReader(this, run);

    /// <summary>The rows as they were at the end of a moment. Takes over the snapshot.</summary>
    public HistoryView? AsOf(in Moment moment)
    {
        try
        {
            // A run that leaves the rows' file is in a file of its own before. So the files are looked at after the snapshot was taken.
            var open = Moment.FindPresent(this).Run;
            var found = _files.Enter(moment.Run);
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

    public IRowCursor OpenCursor() => OpenCursor(LmdbEnvironment.RowsTable);

    public IRowCursor OpenCursor(int table)
    {
        IRowCursor cursor = new LmdbCursor(this, Version.Tables[table]);
        if (_older is not null) cursor = _older.OpenCursor(table, cursor);
        return _newer is null ? cursor : _newer.OpenCursor(table, cursor);
    }

    public void Dispose()
    {
        if (_version is not { } version) return;
        foreach (var run in _runs ?? []) run.Dispose();
        _version = null;
        _environment.Leave(version);
        _older?.Buffer.Release();
        _newer?.Buffer.Release();
    }
}
