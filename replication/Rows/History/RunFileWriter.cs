using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows.History;

/// <summary>Writes a <see cref="RunFile"/>. The file gets its name when it is whole and on the disk.</summary>
internal sealed class RunFileWriter : IDisposable
{
    /// <summary>Address space. It costs neither memory nor disk.</summary>
    private const long MapBytes = 64L << 30;

    /// <summary>The memory of a transaction is bounded by it.</summary>
    private const long TransactionBytes = 4 << 20;

    private readonly RunFiles _files;
    private readonly string _path;
    private nint _environment;
    private nint _transaction;
    private nint _cursor;
    private uint _table;
    private long _bytes;
    private uint _lastMoment;

    /// <param name="files">Those that it is to join.</param>
    /// <param name="name">Of this one until it is whole.</param>
    public RunFileWriter(RunFiles files, string name)
    {
        _files = files;
        _path = Path.Join(files.DirectoryPath, name);
        File.Delete(_path);
        Lmdb.Check(Lmdb.CreateEnvironment(out _environment), "env_create");
        try
        {
            Lmdb.Check(Lmdb.SetMapSize(_environment, unchecked((nuint)MapBytes)), "env_set_mapsize");
            LmdbFile.Open(_environment, _path, Lmdb.OneFile | Lmdb.NoLock | Lmdb.NoThreadLocal | Lmdb.NoMemoryInit);
            Begin();
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Adds an old value. Its key must be greater than all before.</summary>
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (_bytes > TransactionBytes)
        {
            Commit();
            Begin();
        }

        Lmdb.Check(LmdbValue.Put(_cursor, key, value, Lmdb.PutLast), "cursor_put");
        _bytes += key.Length + value.Length;
        _lastMoment = Math.Max(_lastMoment, OldValueKey.MomentOf(key));
    }

    /// <summary>Ends the file, which has these runs.</summary>
    public RunFile Finish(uint first, uint last)
    {
        Commit();
        Lmdb.CloseEnvironment(_environment);
        _environment = 0;
        var path = Path.Join(_files.DirectoryPath, RunFile.NameOf(first, last, _lastMoment));
        File.Move(_path, path, overwrite: true);
        LinuxDisk.Sync(_files.DirectoryPath);
        return RunFile.Open(path, _files.Damage)!;
    }

    public void Dispose()
    {
        if (_environment == 0) return;
        if (_cursor != 0) Lmdb.CloseCursor(_cursor);
        if (_transaction != 0) Lmdb.Abort(_transaction);
        Lmdb.CloseEnvironment(_environment);
        _environment = 0;
        File.Delete(_path);
    }

    private void Begin()
    {
        Lmdb.Check(Lmdb.Begin(_environment, 0, 0, out _transaction), "txn_begin");
        Lmdb.Check(Lmdb.OpenTable(_transaction, 0, 0, out _table), "dbi_open");
        Lmdb.Check(Lmdb.OpenCursor(_transaction, _table, out _cursor), "cursor_open");
        _bytes = 0;
    }

    private void Commit()
    {
        Lmdb.CloseCursor(_cursor);
        _cursor = 0;
        var transaction = _transaction;
        _transaction = 0;
        Lmdb.Check(Lmdb.Commit(transaction), "txn_commit");
    }
}
