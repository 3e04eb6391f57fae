using Gateway.Replication.Disks;

namespace Gateway.Replication.Rows;

/// <summary>One open LMDB environment: the table of the rows, those of the last runs, and a pool of read transactions.</summary>
/// <remarks>
/// Threading: readers enter and leave from any thread; everything else belongs to the writer. The map grows only
/// when no reader is inside, as LMDB demands.
/// </remarks>
internal sealed class LmdbEnvironment : IDisposable
{
    private const int RunTablesCount = 4;

    /// <summary>What the transaction that makes the tables changes at most.</summary>
    private const int MadeTablesPages = 64;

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
    private readonly LmdbDamage _damage;
    private long _mapBytes;
    private int _inside;
    private bool _growing;
    private bool _disposed;

    /// <exception cref="DiskException">The disk is full or failed.</exception>
    /// <exception cref="LmdbException">The file is not an LMDB file, or cannot be used for another reason.</exception>
    public LmdbEnvironment(string directory, LmdbOptions options, LmdbDamage damage)
    {
        _damage = damage;
        _space = new LmdbSpace(Path.Join(directory, LmdbDirectory.FileName));
        try
        {
            Lmdb.Check(Lmdb.CreateEnvironment(out _handle), "env_create");
            Open(directory, options);
            Lmdb.Check(Lmdb.GetShape(_handle, out var shape), "env_stat");
            PageBytes = shape.PageBytes;
            Table = OpenTables();
            Fit(options.MapBytes);
            if (!options.WriteMap || !_space.CanBeMapped) _space.Trim(UsedBytes);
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

    public LmdbReader Enter()
    {
        LmdbReader? reader;
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            while (_growing) Monitor.Wait(_gate);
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
            lock (_gate) _inside--;
            throw;
        }
    }

    public void Leave(LmdbReader reader)
    {
        Lmdb.Reset(reader.Transaction);
        lock (_gate)
        {
            _inside--;
            _idle.Push(reader);
            if (_inside == 0 && (_growing || _disposed)) Monitor.PulseAll(_gate);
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
            CloseIdle();
        }

        var usedBytes = UsedBytes;
        Lmdb.CloseEnvironment(_handle);
        _space.Trim(usedBytes);
        _space.Dispose();
    }

    private void Open(string directory, LmdbOptions options)
    {
        const uint flags = Lmdb.NoSync | Lmdb.NoThreadLocal | Lmdb.NoMemoryInit;
        _mapBytes = options.MapBytes;
        Lmdb.Check(Lmdb.SetMapSize(_handle, (nuint)_mapBytes), "env_set_mapsize");
        Lmdb.Check(Lmdb.SetTablesMax(_handle, RunTablesCount), "env_set_maxdbs");
        Lmdb.Check(Lmdb.SetReadersMax(_handle, RowLimits.SnapshotsMax + 16), "env_set_maxreaders");
        using var readers = new LmdbReaderTable(directory);

        var mode = options.WriteMap && _space.CanBeMapped ? flags | Lmdb.WriteMap : flags;
        LmdbFile.Open(_handle, directory, mode);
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
            var isNew = false;
            for (var i = 0; i < runs.Length; i++) isNew |= OpenRunTable(transaction, i, out runs[i]);
            if (isNew) LmdbMeta.Renew(transaction, table);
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

    // True if the table had to be made.
    private unsafe bool OpenRunTable(nint transaction, int number, out uint table)
    {
        Span<byte> name = stackalloc byte[TableNameBytes + 1];
        name.Fill(0xFF);
        name[^2] = (byte)('0' + number);
        name[^1] = 0;
        fixed (byte* data = name)
        {
            var opened = Lmdb.OpenTable(transaction, (nint)data, 0, out table);
            if (opened != Lmdb.NotFound)
            {
                Lmdb.Check(opened, "dbi_open");
                return false;
            }

            _space.Ensure(UsedBytes, MadeTablesPages * PageBytes);
            Lmdb.Check(Lmdb.OpenTable(transaction, (nint)data, Lmdb.CreateTable, out table), "dbi_open");
            return true;
        }
    }

    // By the rows alone: neither the file's length nor the size that LMDB has noted in it says what they need.
    private void Fit(long firstBytes)
    {
        var fitting = firstBytes;
        while (IsNarrow(UsedBytes, fitting)) fitting *= 2;
        if (fitting == _mapBytes) return;
        _mapBytes = fitting;
        Lmdb.Check(Lmdb.SetMapSize(_handle, (nuint)fitting), "env_set_mapsize");
    }

    private static bool IsNarrow(long usedBytes, long mapBytes) => usedBytes > mapBytes / 4 * 3;

    // Grows when it is convenient past three quarters, and waits for the readers past seven eighths.
    private void EnsureFreeSpace()
    {
        var used = UsedBytes;
        if (!IsNarrow(used, _mapBytes)) return;
        lock (_gate)
        {
            if (_inside > 0 && used <= _mapBytes / 8 * 7) return;
            _growing = true;
            while (_inside > 0) Monitor.Wait(_gate);
            CloseIdle();
            _mapBytes *= 2;
            var result = Lmdb.SetMapSize(_handle, (nuint)_mapBytes);
            _growing = false;
            Monitor.PulseAll(_gate);
            Lmdb.Check(result, "env_set_mapsize");
        }
    }

    private void CloseIdle()
    {
        while (_idle.TryPop(out var reader)) reader.End();
    }
}
