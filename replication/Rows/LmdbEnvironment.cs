using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>One open LMDB environment: the table of the rows, those of the last runs, and a pool of read transactions.</summary>
/// <remarks>
/// Threading: readers enter and leave from any thread; everything else belongs to the writer. The map grows only
/// when no reader is inside, as LMDB demands. The writer waits for such a moment, and readers never wait for each other.
/// </remarks>
internal sealed class LmdbEnvironment : IDisposable
{
    public const int RunTablesCount = 4;

    /// <summary>The place of the rows in <see cref="Tables"/>.</summary>
    public const int RowsTable = 0;

    /// <summary>Fewer free bytes in the file are not worth a copy.</summary>
    private const long FreeBytesMin = 16 << 20;

    /// <summary>A copy of more would delay the start by more than some seconds.</summary>
    private const long CopiedBytesMax = 1L << 30;

    /// <summary>Tables are entries in the table of the rows. Longer than any key, their names sort behind the rows.</summary>
    private const int TableNameBytes = LmdbMeta.KeyBytes + 1;

    private readonly object _gate = new();
    private readonly Stack<LmdbReader> _idle = new();
    private readonly nint _handle;
    private readonly LmdbSpace _space;
    private readonly uint[] _tables = new uint[1 + RunTablesCount];
    private long _mapBytes;
    private int _grown;
    private int _inside;
    private bool _growing;
    private bool _disposed;
    private bool _isRetired;

    /// <exception cref="DiskException">The disk is full or failed.</exception>
    /// <exception cref="LmdbException">The file is not an LMDB file, or cannot be used for another reason.</exception>
    public LmdbEnvironment(string directory, LmdbOptions options, LmdbDamage damage)
    {
        Damage = damage;
        _space = new LmdbSpace(Path.Join(directory, LmdbDirectory.FileName));
        try
        {
            Lmdb.Check(Lmdb.CreateEnvironment(out _handle), "env_create");
            Open(directory, options);
            Lmdb.Check(Lmdb.GetShape(_handle, out var shape), "env_stat");
            PageBytes = shape.PageBytes;
            _space.Trim(UsedBytes);
            Write(OpenTables);
            LinuxDisk.Sync(directory);
        }
        catch (Exception failure)
        {
            var full = FullDiskOf(failure);
            if (_handle != 0) Lmdb.CloseEnvironment(_handle);
            _space.Dispose();
            if (full is not null) throw full;
            throw;
        }
    }

    public LmdbDamage Damage { get; }

    /// <summary>The handle of the table of the rows.</summary>
    public uint Table => _tables[RowsTable];

    /// <summary>That of the machine on which the file was made: 4 KiB on most, 16 KiB on a Raspberry Pi 5.</summary>
    public long PageBytes { get; }

    /// <summary>The handles of all tables: the rows, and then those that take the old values of one run each, in turn.</summary>
    public IReadOnlyList<uint> Tables => _tables;

    /// <summary>Bytes of the file in use, free pages inside it included.</summary>
    public long UsedBytes
    {
        get
        {
            Lmdb.Check(Lmdb.GetUse(_handle, out var use), "env_info");
            return ((long)use.LastPage + 1) * PageBytes;
        }
    }

    /// <summary>The map must grow, and the writer waits for a moment without readers.</summary>
    public bool IsWaitingForReaders => Volatile.Read(ref _growing);

    public LmdbReader Enter() => TryEnter() ?? throw new ObjectDisposedException(nameof(LmdbEnvironment));

    /// <summary>Null when the file is closed or retired.</summary>
    public LmdbReader? TryEnter()
    {
        LmdbReader? reader;
        lock (_gate)
        {
            if (_disposed) return null;
            if (_inside >= RowLimits.SnapshotsMax)
                throw new InvalidOperationException($"{RowLimits.SnapshotsMax} row snapshots are open.");
            _inside++;
            _idle.TryPop(out reader);
        }

        try
        {
            if (reader is null)
            {
                Lmdb.Check(Lmdb.Begin(_handle, 0, Lmdb.ReadOnly, out var transaction), "txn_begin");
                return new LmdbReader(transaction, Damage);
            }

            Lmdb.Check(Lmdb.Renew(reader.Transaction), "txn_renew");
            return reader;
        }
        catch
        {
            Exit(null);
            throw;
        }
    }

    public void Leave(LmdbReader reader)
    {
        Lmdb.Reset(reader.Transaction);
        Exit(reader);
    }

    /// <inheritdoc cref="LmdbMeta.Read"/>
    public LmdbMeta ReadMeta()
    {
        var reader = Enter();
        try
        {
            return LmdbMeta.Read(reader, Table);
        }
        finally
        {
            Leave(reader);
        }
    }

    /// <summary>Runs one transaction, and returns when it is on the disk. It runs again if the map was too small.</summary>
    public void Write(Action<nint> change)
    {
        if (Damage.Found.IsCompleted) throw Damage.Found.Result;
        while (!TryWrite(change)) GrowWithoutReaders();
        _space.Extend(UsedBytes);
    }

    /// <summary>
    /// Translates a failure that a full disk caused; null for any other. LMDB calls it an input/output error when part of a write fitted.
    /// </summary>
    public DiskException? FullDiskOf(Exception failure) => failure switch
    {
        DiskException { Fault: DiskFault.Full } full => full,
        LmdbException { IsFull: true } => _space.Full(failure),
        LmdbException { IsInputOutput: true } when _space.IsShort => _space.Full(failure),
        _ => null,
    };

    /// <summary>Writes the rows to a new file if most of this one is free. LMDB uses free pages again, but never gives them back.</summary>
    /// <returns>False if that is not worth it, or there is no space for it. The new file does not exist then.</returns>
    public bool TryCopyCompact(string path)
    {
        var liveBytes = CountLiveBytes();
        if (UsedBytes - liveBytes < Math.Max(liveBytes, FreeBytesMin) || liveBytes > CopiedBytesMax) return false;
        if (_space.AvailableBytes < 2 * liveBytes + FreeBytesMin) return false;

        bool isCopied;
        using (var file = LinuxDisk.OpenHandle(path, Libc.ReadWrite | Libc.CreateNew | Libc.CloseOnExec))
            isCopied = Lmdb.Copy(_handle, file, Lmdb.CopyCompact) == 0 && Libc.FDataSync(file) == 0;
        if (!isCopied) File.Delete(path);
        return isCopied;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (_disposed) return;
            _disposed = true;
            while (_inside > 0) Monitor.Wait(_gate);
        }

        Close();
    }

    /// <summary>Like <see cref="Dispose"/>, but does not wait: the last reader closes the file.</summary>
    public void Retire()
    {
        lock (_gate)
        {
            _disposed = _isRetired = true;
            if (_inside > 0) return;
        }

        Close();
    }

    private void Exit(LmdbReader? reader)
    {
        lock (_gate)
        {
            if (reader is not null) _idle.Push(reader);
            if (--_inside > 0) return;
            if (_disposed) Monitor.PulseAll(_gate);
            if (_growing) Grow();
            if (!_isRetired) return;
        }

        Close();
    }

    private void Close()
    {
        CloseIdle();
        var usedBytes = UsedBytes;
        Lmdb.CloseEnvironment(_handle);
        _space.Trim(usedBytes);
        _space.Dispose();
    }

    private void Open(string directory, LmdbOptions options)
    {
        _mapBytes = options.MapBytes > 0 ? options.MapBytes : LmdbMap.Choose();
        Lmdb.Check(Lmdb.SetMapSize(_handle, (nuint)_mapBytes), "env_set_mapsize");
        Lmdb.Check(Lmdb.SetTablesMax(_handle, RunTablesCount), "env_set_maxdbs");
        Lmdb.Check(Lmdb.SetReadersMax(_handle, RowLimits.SnapshotsMax + 16), "env_set_maxreaders");
        using var readers = new LmdbReaderTable(directory);

        LmdbFile.Open(_handle, directory, Lmdb.NoReadAhead | Lmdb.NoThreadLocal | Lmdb.NoMemoryInit);
    }

    private long CountLiveBytes()
    {
        var reader = Enter();
        try
        {
            return _tables.Sum(table =>
            {
                Lmdb.Check(Lmdb.GetShape(reader.Transaction, table, out var shape), "stat");
                return shape.Bytes;
            });
        }
        finally
        {
            Leave(reader);
        }
    }

    private bool TryWrite(Action<nint> change)
    {
        Lmdb.Check(Lmdb.Begin(_handle, 0, 0, out var transaction), "txn_begin");
        try
        {
            change(transaction);
            (var whole, transaction) = (transaction, 0);
            Damage.CheckRead(Lmdb.Commit(whole), "txn_commit");
            return true;
        }
        catch (LmdbException failure) when (failure.IsMapFull)
        {
            return false;
        }
        finally
        {
            if (transaction != 0) Lmdb.Abort(transaction);
        }
    }

    private void OpenTables(nint transaction)
    {
        Lmdb.Check(Lmdb.OpenTable(transaction, 0, 0, out _tables[RowsTable]), "dbi_open");
        for (var i = 0; i < RunTablesCount; i++) _tables[1 + i] = OpenRunTable(transaction, i);
    }

    private static unsafe uint OpenRunTable(nint transaction, int number)
    {
        Span<byte> name = stackalloc byte[TableNameBytes + 1];
        name.Fill(0xFF);
        name[^2] = (byte)('0' + number);
        name[^1] = 0;
        fixed (byte* data = name)
        {
            Lmdb.Check(Lmdb.OpenTable(transaction, (nint)data, Lmdb.CreateTable, out var table), "dbi_open");
            return table;
        }
    }

    private void GrowWithoutReaders()
    {
        lock (_gate)
        {
            _growing = true;
            if (_inside == 0) Grow();
            while (_growing) Monitor.Wait(_gate);
        }

        Lmdb.Check(_grown, "env_set_mapsize");
    }

    // By the last reader that leaves, if there are any. The next one could be inside before the writer has woken.
    private void Grow()
    {
        CloseIdle();
        _mapBytes = 2 * Math.Max(_mapBytes, UsedBytes);
        _grown = Lmdb.SetMapSize(_handle, (nuint)_mapBytes);
        _growing = false;
        Monitor.PulseAll(_gate);
    }

    private void CloseIdle()
    {
        while (_idle.TryPop(out var reader)) reader.End();
    }
}
