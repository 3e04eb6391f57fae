using Gateway.Replication.Disks;
using Gateway.Replication.Rows.Pages;

namespace Gateway.Replication.Rows;

/// <summary>One open LMDB environment: the table of the rows, and those of the last runs.</summary>
/// <remarks>Readers enter and leave from any thread, and have a map of their own. Everything else belongs to the writer.</remarks>
internal sealed class LmdbEnvironment : IDisposable
{
    public const int RunTablesCount = 4;

    /// <summary>The place of the rows in <see cref="Tables"/>.</summary>
    public const int RowsTable = 0;

    /// <summary>Fewer free bytes in the file are not worth a copy.</summary>
    private const long FreeBytesMin = 16 << 20;

    /// <summary>A copy of more would delay the start by more than some seconds.</summary>
    private const long CopiedBytesMax = 1L << 30;

    private readonly object _gate = new();
    private readonly nint _handle;
    private readonly LmdbSpace _space;
    private readonly uint[] _tables = new uint[1 + RunTablesCount];
    private readonly long _cacheableBytes;
    private long _mapBytes;
    private FileMap? _readMap;
    private LmdbVersion _version = null!;
    private bool _isPublished;
    private int _inside;
    private bool _disposed;
    private bool _isRetired;

    /// <exception cref="DiskException">The disk is full or failed.</exception>
    /// <exception cref="LmdbException">The file is not an LMDB file, or cannot be used for another reason.</exception>
    public LmdbEnvironment(string directory, LmdbOptions options, LmdbDamage damage)
    {
        (Damage, _cacheableBytes) = (damage, options.CacheableBytes);
        _space = new LmdbSpace(Path.Join(directory, LmdbDirectory.FileName));
        try
        {
            if (RandomAccess.GetLength(_space.File) > 0) ReadHead();
            Lmdb.Check(Lmdb.CreateEnvironment(out _handle), "env_create");
            Open(directory, options);
            Publish(ReadHead());
            _space.Trim(UsedBytes);
            Write(OpenTables);
            LinuxDisk.Sync(directory);
        }
        catch (Exception failure)
        {
            var full = FullDiskOf(failure);
            _version?.Release();
            _readMap?.Release();
            if (_handle != 0) Lmdb.CloseEnvironment(_handle);
            _space.Dispose();
            if (full is not null) throw full;
            throw;
        }
    }

    public LmdbDamage Damage { get; }

    /// <summary>The handle of the table of the rows.</summary>
    public uint Table => _tables[RowsTable];

    /// <summary>The handles of all tables: the rows, and then those that take the old values of one run each, in turn.</summary>
    public IReadOnlyList<uint> Tables => _tables;

    /// <summary>Bytes of the file in use, free pages inside it included.</summary>
    public long UsedBytes => _version.Head.UsedBytes;

    /// <summary>For the writer: the file as its last transaction has left it.</summary>
    public LmdbVersion Version => _version;

    public LmdbVersion Enter() => TryEnter() ?? throw new ObjectDisposedException(nameof(LmdbEnvironment));

    /// <summary>Null when the file is closed or retired.</summary>
    public LmdbVersion? TryEnter()
    {
        lock (_gate)
        {
            if (_disposed) return null;
            if (_inside >= RowLimits.SnapshotsMax)
                throw new InvalidOperationException($"{RowLimits.SnapshotsMax} row snapshots are open.");
            _inside++;
            _version.Hold();
            return _version;
        }
    }

    public void Leave(LmdbVersion version)
    {
        version.Release();
        lock (_gate)
        {
            if (--_inside > 0) return;
            if (_disposed) Monitor.PulseAll(_gate);
            if (!_isRetired) return;
        }

        Close();
    }

    /// <summary>Runs one transaction, and returns when it is on the disk. It runs again if the map was too small.</summary>
    public void Write(Action<nint> change)
    {
        if (Damage.Found.IsCompleted) throw Damage.Found.Result;
        if (!_isPublished) PublishWritten();
        if (ReadHead() != _version.Head) throw Damage.Note("the head of their file has changed");
        LmdbMeta.CheckPages(_version.Tables[RowsTable]);
        while (!TryWrite(change)) Grow();
        PublishWritten();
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
        var liveBytes = _version.Tables.Sum(table => (long)Math.Min(table.Record.Pages, int.MaxValue)) * _version.Head.PageBytes;
        if (UsedBytes - liveBytes < Math.Max(liveBytes, FreeBytesMin) || liveBytes > CopiedBytesMax) return false;
        if (_space.AvailableBytes < 2 * liveBytes + FreeBytesMin) return false;

        foreach (var table in _version.Tables) new WriteCheck(table).BeforeDelete(first: default, end: default);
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

    private void Close()
    {
        _version.Release();
        _readMap!.Release();
        Lmdb.CloseEnvironment(_handle);
        if (_isPublished) _space.Trim(UsedBytes);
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

    private LmdbHead ReadHead() => LmdbHead.Read(_space.File) ?? throw Damage.Note("the head of their file is malformed");

    private void PublishWritten()
    {
        var head = ReadHead();
        _space.Extend(head.UsedBytes);
        Publish(head);
    }

    private void Publish(LmdbHead head)
    {
        if (_readMap is null || _readMap.Bytes < head.UsedBytes)
        {
            (var smaller, _readMap) = (_readMap, new FileMap(_space.File, 4 * head.UsedBytes));
            smaller?.Release();
        }

        if (head.UsedBytes > _cacheableBytes) _readMap.StopReadAhead();
        var (former, next) = (_version, new LmdbVersion(_handle, _readMap, head, Damage));
        lock (_gate) _version = next;
        _isPublished = true;
        former?.Release();
    }

    private bool TryWrite(Action<nint> change)
    {
        Lmdb.Check(Lmdb.Begin(_handle, 0, 0, out var transaction), "txn_begin");
        try
        {
            change(transaction);
            (var whole, transaction, _isPublished) = (transaction, 0, false);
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
        byte[] name = [.. LmdbMeta.TableNames[number], 0];
        fixed (byte* data = name)
        {
            Lmdb.Check(Lmdb.OpenTable(transaction, (nint)data, Lmdb.CreateTable, out var table), "dbi_open");
            return table;
        }
    }

    // LMDB forbids this while a transaction reads. Those of the versions never do, so nothing points into its map.
    private void Grow() => Lmdb.Check(Lmdb.SetMapSize(_handle, (nuint)(_mapBytes = 2 * Math.Max(_mapBytes, UsedBytes))), "env_set_mapsize");
}
