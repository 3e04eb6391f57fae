using System.Globalization;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// Old values of neighbouring runs in an LMDB file that never changes. Its name says what it has:
/// <c>FIRST-LAST-MOMENT.run</c>, the first and the last run and the last moment, with 8 hexadecimal digits each.
/// </summary>
/// <remarks>Any thread. The file is closed when it is dropped and its last reader has left.</remarks>
internal sealed class RunFile
{
    public const string Pattern = "*.run";

    private const int NameBytes = 3 * 8 + 2;

    private readonly nint _environment;
    private readonly uint _table;
    private readonly Stack<LmdbReader> _idle = new();
    private readonly LmdbDamage _damage;
    private int _readers;
    private bool _isDropped;

    private RunFile(string path, uint first, uint last, LmdbDamage damage)
    {
        (Path, First, Last, _damage) = (path, first, last, damage);
        Bytes = new FileInfo(path).Length;
        Lmdb.Check(Lmdb.CreateEnvironment(out _environment), "env_create");
        try
        {
            Lmdb.Check(Lmdb.SetMapSize(_environment, (nuint)Bytes), "env_set_mapsize");
            const uint flags = Lmdb.OneFile | Lmdb.ReadOnly | Lmdb.NoLock | Lmdb.NoThreadLocal;
            LmdbFile.Open(_environment, path, flags);
            Lmdb.Check(Lmdb.Begin(_environment, 0, Lmdb.ReadOnly, out var transaction), "txn_begin");
            _idle.Push(new LmdbReader(transaction, _damage));
            Lmdb.Check(Lmdb.OpenTable(transaction, 0, 0, out _table), "dbi_open");
            Lmdb.Reset(transaction);
        }
        catch
        {
            Close();
            throw;
        }
    }

    public string Path { get; }

    public uint First { get; }

    public uint Last { get; }

    public long Bytes { get; }

    public uint Runs => Last - First + 1;

    public static string NameOf(uint first, uint last, uint lastMoment) => $"{first:x8}-{last:x8}-{lastMoment:x8}.run";

    public bool Covers(RunFile other) => First <= other.First && Last >= other.Last;

    /// <summary>Null when the file has another name than a run.</summary>
    public static RunFile? Open(string path, LmdbDamage damage)
    {
        var name = System.IO.Path.GetFileNameWithoutExtension(path);
        if (name.Length != NameBytes || !TryRead(name, 0, out var first) || !TryRead(name, 1, out var last)
            || !TryRead(name, 2, out _) || first > last)
        {
            return null;
        }

        return new RunFile(path, first, last, damage);
    }

    /// <summary>Null when the file has been dropped.</summary>
    public IRunReader? Enter()
    {
        LmdbReader? reader;
        lock (_idle)
        {
            if (_isDropped) return null;
            _readers++;
            _idle.TryPop(out reader);
        }

        try
        {
            if (reader is null)
            {
                Lmdb.Check(Lmdb.Begin(_environment, 0, Lmdb.ReadOnly, out var transaction), "txn_begin");
                reader = new LmdbReader(transaction, _damage);
            }
            else
            {
                Lmdb.Check(Lmdb.Renew(reader.Transaction), "txn_renew");
            }

            return new Reader(this, reader);
        }
        catch
        {
            Leave(null);
            throw;
        }
    }

    /// <summary>Closes the file. Views that read it keep it until they end.</summary>
    public void Drop()
    {
        lock (_idle)
        {
            if (_isDropped) return;
            _isDropped = true;
            if (_readers == 0) Close();
        }
    }

    private static bool TryRead(string name, int part, out uint value) => uint.TryParse(
        name.AsSpan(part * 9, 8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);

    private void Leave(LmdbReader? reader)
    {
        if (reader is not null) Lmdb.Reset(reader.Transaction);
        lock (_idle)
        {
            _readers--;
            if (reader is not null) _idle.Push(reader);
            if (_isDropped && _readers == 0) Close();
        }
    }

    private void Close()
    {
        while (_idle.TryPop(out var reader)) reader.End();
        Lmdb.CloseEnvironment(_environment);
    }

    private sealed class Reader(RunFile file, LmdbReader reader) : IRunReader
    {
        private bool _isDisposed;

        public uint First => file.First;

        public uint Last => file.Last;

        public IRowCursor OpenCursor() => reader.OpenCursor(file._table, OldValueKey.BytesMax);

        public void Dispose()
        {
            if (_isDisposed) return;
            _isDisposed = true;
            reader.CloseCursors();
            file.Leave(reader);
        }
    }
}
