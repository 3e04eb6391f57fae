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

    /// <summary>What the transaction that makes the tables changes at most.</summary>
    private const int MadeTablesPages = 64;

    /// <summary>Fewer free bytes in the file are not worth a copy.</summary>
    private const long FreeBytesMin = 16 << 20;

    /// <summary>A copy of more would delay the start by more than some seconds.</summary>
    private const long CopiedBytesMax = 1L << 30;

    /// <summary>The sparse file is not as long as the map, because backups that know no holes would read all of it.</summary>
    private const long FirstLengthBytes = 16L << 30;

    /// <summary>Tables are entries in the table of the rows. Longer than any key, their names sort behind the rows.</summary>
    private const int TableNameBytes = LmdbMeta.KeyBytes + 1;

    private readonly object _gate = new();
    private readonly Stack<LmdbReader> _idle = new();
    private readonly nint _handle;
    private readonly LmdbSpace _space;
    private readonly LmdbDamage _damage;
    private readonly bool _isWrittenByMap;
    private long _mapBytes;
    private long _lengthBytes = FirstLengthBytes;
    private int _grown;
    private int _inside;
    private bool _growing;
    private bool _disposed;
    private bool _isRetired;

    /// <exception cref="DiskException">The disk is full or failed.</exception>
    /// <exception cref="LmdbException">The file is not an LMDB file, or cannot be used for another reason.</exception>
    public LmdbEnvironment(string directory, LmdbOptions options, LmdbDamage damage)
    {
        _damage = damage;
        _space = new LmdbSpace(Path.Join(directory, LmdbDirectory.FileName));
        _isWrittenByMap = options.WriteMap && _space.CanBeMapped;
        try
        {
            Lmdb.Check(Lmdb.CreateEnvironment(out _handle), "env_create");
            Open(directory, options);
            Lmdb.Check(Lmdb.GetShape(_handle, out var shape), "env_stat");
            PageBytes = shape.PageBytes;
            Fit();
            Table = OpenTables();
            if (!_isWrittenByMap) _space.Trim(UsedBytes);
            _space.Ensure(UsedBytes, 0);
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

    public uint Table { get; }

    /// <summary>That of the machine on which the file was made: 4 KiB on most, 16 KiB on a Raspberry Pi 5.</summary>
    public long PageBytes { get; }

    /// <summary>Tables that take the old values of one run each, in turn.</summary>
    public IReadOnlyList<uint> RunTables { get; private set; } = [];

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
                return new LmdbReader(transaction, _damage);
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

    public nint BeginWrite()
    {
        EnsureFreeSpace();
        _space.Begin();
        Lmdb.Check(Lmdb.Begin(_handle, 0, 0, out var transaction), "txn_begin");
        return transaction;
    }

    /// <summary>Before a transaction changes so much: disk space for the pages it may take.</summary>
    /// <exception cref="DiskException">The disk is full.</exception>
    public void EnsureSpace(long usedBytes, long changedBytes) => _space.Ensure(usedBytes, changedBytes);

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

        int result;
        using (var file = LinuxDisk.OpenHandle(path, Libc.ReadWrite | Libc.CreateNew | Libc.CloseOnExec))
            result = Lmdb.Copy(_handle, file, Lmdb.CopyCompact);
        if (result != 0) File.Delete(path);
        return result == 0;
    }

    public void Sync() => Lmdb.Check(Lmdb.Sync(_handle, 1), "env_sync");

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
        const uint flags = Lmdb.NoSync | Lmdb.NoThreadLocal | Lmdb.NoMemoryInit;
        _mapBytes = options.MapBytes > 0 ? options.MapBytes : LmdbMap.Choose(_isWrittenByMap ? _space : null);
        Lmdb.Check(Lmdb.SetMapSize(_handle, (nuint)_mapBytes), "env_set_mapsize");
        Lmdb.Check(Lmdb.SetTablesMax(_handle, RunTablesCount), "env_set_maxdbs");
        Lmdb.Check(Lmdb.SetReadersMax(_handle, RowLimits.SnapshotsMax + 16), "env_set_maxreaders");
        using var readers = new LmdbReaderTable(directory);

        LmdbFile.Open(_handle, directory, _isWrittenByMap ? flags | Lmdb.WriteMap : flags);
    }

    private long CountLiveBytes()
    {
        var reader = Enter();
        try
        {
            return RunTables.Append(Table).Sum(table =>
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

    private uint OpenTables()
    {
        Lmdb.Check(Lmdb.Begin(_handle, 0, 0, out var transaction), "txn_begin");
        try
        {
            Lmdb.Check(Lmdb.OpenTable(transaction, 0, 0, out var table), "dbi_open");
            var runs = new uint[RunTablesCount];
            for (var i = 0; i < runs.Length; i++) runs[i] = OpenRunTable(transaction, i);
            RunTables = runs;
            var whole = transaction;
            transaction = 0;
            Lmdb.Check(Lmdb.Commit(whole), "txn_commit");
            return table;
        }
        finally
        {
            if (transaction != 0) Lmdb.Abort(transaction);
        }
    }

    private unsafe uint OpenRunTable(nint transaction, int number)
    {
        Span<byte> name = stackalloc byte[TableNameBytes + 1];
        name.Fill(0xFF);
        name[^2] = (byte)('0' + number);
        name[^1] = 0;
        fixed (byte* data = name)
        {
            var opened = Lmdb.OpenTable(transaction, (nint)data, 0, out var table);
            if (opened != Lmdb.NotFound)
            {
                Lmdb.Check(opened, "dbi_open");
                return table;
            }

            _space.Ensure(UsedBytes, MadeTablesPages * PageBytes);
            Lmdb.Check(Lmdb.OpenTable(transaction, (nint)data, Lmdb.CreateTable, out table), "dbi_open");
            return table;
        }
    }

    // By the rows alone: neither the file's length nor the size that LMDB has noted in it says what they need.
    private void Fit()
    {
        var fitting = _mapBytes;
        while (IsNarrow(UsedBytes, fitting)) fitting *= 2;
        if (fitting != _mapBytes) Lmdb.Check(Lmdb.SetMapSize(_handle, (nuint)fitting), "env_set_mapsize");
        _mapBytes = fitting;
        SetLength();
    }

    // LMDB makes the file as long as the map whenever it maps it for writing.
    private void SetLength()
    {
        while (IsNarrow(UsedBytes, _lengthBytes)) _lengthBytes *= 2;
        if (_isWrittenByMap) _space.SetLength(Math.Min(_lengthBytes, _mapBytes));
    }

    private static bool IsNarrow(long usedBytes, long mapBytes) => usedBytes > mapBytes / 4 * 3;

    // Grows when it is convenient past three quarters, and waits for a moment without readers past seven eighths.
    private void EnsureFreeSpace()
    {
        var used = UsedBytes;
        if (IsNarrow(used, _lengthBytes)) SetLength();
        if (!IsNarrow(used, _mapBytes)) return;
        lock (_gate)
        {
            if (_inside > 0 && used <= _mapBytes / 8 * 7) return;
            _growing = true;
            if (_inside == 0) Grow();
            while (_growing) Monitor.Wait(_gate);
        }

        Lmdb.Check(_grown, "env_set_mapsize");
        SetLength();
    }

    // By the last reader that leaves, if there are any. The next one could be inside before the writer has woken.
    private void Grow()
    {
        CloseIdle();
        _mapBytes *= 2;
        _grown = Lmdb.SetMapSize(_handle, (nuint)_mapBytes);
        _growing = false;
        Monitor.PulseAll(_gate);
    }

    private void CloseIdle()
    {
        while (_idle.TryPop(out var reader)) reader.End();
    }
}
