using Gateway.Replication.Disks;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>
/// Rows in an LMDB file, as a cache of the journal (quorum-protocol.md §10.1). The file is never synced while it is in use. If it
/// cannot be trusted when it is opened, for example after a crash of the machine, it is deleted, and the rows are rebuilt from a
/// checkpoint and the journal.
/// </summary>
/// <remarks>
/// The page cache provides the memory. While it stages, the writer has no snapshot of its own, because a map that must grow would wait
/// for that snapshot. Staged batches should be published every few MiB.
/// </remarks>
public sealed unsafe class LmdbRowStore : IRowStore
{
    /// <summary>Space for the branch pages and the list of free pages of a transaction, with much to spare.</summary>
    private const int SparePages = 1024;

    /// <summary>
    /// A rebuild publishes after such a part: each transaction needs disk space for the most that it may change, which is many times what
    /// small rows take.
    /// </summary>
    private const long RebuiltBytesMax = 32 << 20;

    private readonly LmdbDirectory _directory;
    private readonly LmdbDamage _damage;
    private readonly LmdbEnvironment _environment;
    private readonly RunFiles _runs;
    private readonly RunMover _mover;
    private readonly LmdbHistory _history;
    private nint _transaction;
    private nint _cursor;
    private long _usedBytes;
    private long _changedBytes;
    private long _count;
    private ulong _setHash;
    private bool _isPrepared;
    private bool _broken;
    private bool _disposed;

    private LmdbRowStore(LmdbDirectory directory)
    {
        _directory = directory;
        _damage = directory.WatchDamage();
        _runs = directory.OpenRuns(_damage);
        try
        {
            _environment = directory.OpenEnvironment(_damage);
        }
        catch
        {
            _runs.Dispose();
            throw;
        }

        _mover = new RunMover(_environment, _runs);
        _history = new LmdbHistory(_environment, _mover);
    }

    public AppliedPosition Applied { get; private set; }

    public long Count { get; private set; }

    public ulong SetHash { get; private set; }

    public OpenRun OpenRun => _history.OpenRun;

    /// <summary>The bytes of the file that are in use, including free pages within it.</summary>
    public long UsedBytes => _environment.UsedBytes;

    /// <summary>Completes when a reader has met damage. The rows must be closed then. Opening them again discards them.</summary>
    public Task<LmdbException> Damaged => _damage.Found;

    /// <inheritdoc cref="LmdbDirectory.DiscardReason"/>
    internal string? DiscardReason => _directory.DiscardReason;

    private long SpareBytes => SparePages * _environment.PageBytes;

    /// <summary>Opens or creates the rows in a directory of their own.</summary>
    /// <exception cref="IOException">Another process has them open.</exception>
    /// <exception cref="DiskException">The disk is full or has failed. The rows are unchanged.</exception>
    public static LmdbRowStore Open(string directory, LmdbOptions? options = null) =>
        LmdbDirectory.Open(directory, options ?? new LmdbOptions(), OpenFile);

    public IRowSnapshot OpenSnapshot() => OpenRows();

    public IRowView? OpenHistory(in Moment moment) => OpenRows().AsOf(moment);

    public void Stage(RowBatchReader batch, in AppliedPosition position)
    {
        if (!_isPrepared) Write(batch, isRebuild: position.Index == 0);
        _isPrepared = false;
        Reach(position);
    }

    public void Prepare(RowBatchReader batch)
    {
        Invariant.Holds(_transaction == 0 && Applied.Index > 0, "A batch is prepared on published rows.");
        _history.Mark();
        Write(batch, isRebuild: false);
        _isPrepared = true;
    }

    public void Unprepare()
    {
        if (!_isPrepared) return;
        AbortWrite();
        (_count, _setHash) = (Count, SetHash);
        _history.Rewind();
    }

    public void StageRun(uint run, RowBatchReader oldValues)
    {
        try
        {
            BeginWrite();
            _history.BeginStaged(run);
            while (oldValues.MoveNext())
            {
                EnsureSpace(oldValues.Value.Length);
                _history.Stage(_transaction, oldValues.Key, oldValues.Value);
            }
        }
        catch (Exception failure)
        {
            if (Break(failure) is { } full) throw full;
            throw;
        }
    }

    public void AddRun(uint run, IEnumerable<ReadOnlyMemory<byte>> parts) => _runs.Add(run, parts);

    public bool HasRun(uint run)
    {
        using var rows = OpenRows();
        return rows.HasTable(run) || _runs.Has(run);
    }

    public void Publish()
    {
        Invariant.Holds(!_isPrepared, "A prepared batch must be staged before it is published.");
        if (_transaction == 0) return;
        try
        {
            _history.End();
            Lmdb.CloseCursor(_cursor);
            _cursor = 0;
            new LmdbMeta(Applied, _count, _setHash, _history.WholeSince, OpenRun.Bytes).Write(_transaction, _environment.Table);
            var transaction = _transaction;
            _transaction = 0;
            Lmdb.Check(Lmdb.Commit(transaction), "txn_commit");
            _history.Committed();
        }
        catch (Exception failure)
        {
            if (Break(failure) is { } full) throw full;
            throw;
        }
    }

    public void Clear()
    {
        AbortWrite();
        BeginWrite();
        _environment.EnsureSpace(_usedBytes, SpareBytes);
        Lmdb.CloseCursor(_cursor);
        Lmdb.Check(Lmdb.Drop(_transaction, _environment.Table, 0), "drop");
        Lmdb.Check(Lmdb.OpenCursor(_transaction, _environment.Table, out _cursor), "cursor_open");
        _history.Clear(_transaction);
        (_count, _setHash) = (0, 0);
        Reach(default);
        Publish();
    }

    public void DropRuns() => _mover.Clear();

    /// <summary>The rows will be deleted, so <see cref="Dispose"/> does not sync them. They cannot be changed afterwards.</summary>
    public void Abandon() => _broken = true;

    /// <summary>Waits for open snapshots, syncs and closes. What was staged and not published is lost.</summary>
    public void Dispose()
    {
        if (_disposed) return;
        _disposed = true;
        AbortWrite();
        _mover.Dispose();
        var isWhole = !_broken && !Damaged.IsCompleted && TrySync();
        _runs.Dispose();
        _environment.Dispose();
        if (isWhole) _directory.MarkClean();
        _directory.Dispose();
    }

    private static LmdbRowStore OpenFile(LmdbDirectory directory)
    {
        LmdbRowStore? store = null;
        var isDamaged = false;
        try
        {
            store = new LmdbRowStore(directory);
            if (store.TryLoad()) return store;
        }
        catch (LmdbException)
        {
            // Such a file is replaced, like one whose rows cannot be loaded. It may have been that of a run.
            isDamaged = true;
        }

        store?._mover.Dispose();
        store?._runs.Dispose();
        store?._environment.Dispose();

        // The files are only a cache, so they are deleted. If opening fails again, the content is not the reason.
        directory.DiscardUnusable(isDamaged);
        return new LmdbRowStore(directory);
    }

    private LmdbSnapshot OpenRows() => new(_environment, _environment.Enter(), _runs);

    private bool TryLoad()
    {
        using var rows = OpenRows();
        LmdbMeta meta;
        try
        {
            meta = rows.Meta;
        }
        catch (InvalidDataException)
        {
            return false;
        }

        // Rows without a position come from a rebuild that did not end.
        if (meta.Position.Index == 0 && meta.Count > 0) return false;
        (_count, _setHash) = (meta.Count, meta.SetHash);
        Reach(meta.Position);
        _history.Load(rows, meta);
        return true;
    }

    private void Reach(in AppliedPosition position) => (Applied, Count, SetHash) = (position, _count, _setHash);

    // The rows of a rebuild are discarded unless it ends. They have no history yet, and it does not matter if a reader sees part of a
    // batch.
    private void Write(RowBatchReader batch, bool isRebuild)
    {
        try
        {
            if (Applied.Index == 0 && !isRebuild) FollowRebuilt();
            if (_history.HasFullRun) Publish();
            BeginWrite();
            while (batch.MoveNext())
            {
                if (isRebuild && _changedBytes > RebuiltBytesMax)
                {
                    Publish();
                    BeginWrite();
                }

                EnsureSpace(batch.Value.Length);
                Change(batch.Change, batch.Key, batch.Value, hasHistory: !isRebuild && _history.Keeps(batch.Key));
                if (!isRebuild) Follow(batch);
            }
        }
        catch (Exception failure)
        {
            if (Break(failure) is { } full) throw full;
            throw;
        }
    }

    private void FollowRebuilt()
    {
        using var rows = OpenSnapshot();
        _history.LoadRebuilt(rows);
    }

    private void Follow(in RowBatchReader batch)
    {
        if (batch.Change == RowChange.Put) _history.Follow(_transaction, batch.Key, batch.Value);
        else if (batch.Change == RowChange.Delete) _history.Follow(batch.Key);
    }

    private void BeginWrite()
    {
        ObjectDisposedException.ThrowIf(_disposed || _broken, this);
        if (_transaction != 0) return;
        if (Damaged.IsCompleted) throw Damaged.Result;
        _transaction = _environment.BeginWrite();
        _usedBytes = _environment.UsedBytes;
        _changedBytes = 0;
        Lmdb.Check(Lmdb.OpenCursor(_transaction, _environment.Table, out _cursor), "cursor_open");
    }

    // A change copies its leaf page and may split it. A large value has pages of its own.
    private void EnsureSpace(int valueBytes)
    {
        _changedBytes += 2 * _environment.PageBytes + valueBytes;
        _environment.EnsureSpace(_usedBytes, _changedBytes + SpareBytes);
    }

    private void Change(RowChange change, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasHistory)
    {
        if (change == RowChange.OldValue)
        {
            if (hasHistory) Keep(key, value);
            return;
        }

        fixed (byte* keyData = key)
        {
            var wanted = new Lmdb.Bytes(keyData, key.Length);
            var exists = Find(wanted, out var old);
            if (hasHistory && (exists || change == RowChange.Put)) Keep(key, exists ? old.Span : default);
            if (exists) _setHash = unchecked(_setHash - RowHash.Of(key, old.Span));
            if (change == RowChange.Put) Put(wanted, value, exists);
            else if (exists) Delete();
        }
    }

    private void Keep(ReadOnlySpan<byte> key, ReadOnlySpan<byte> old)
    {
        EnsureSpace(old.Length);
        _history.Keep(_transaction, key, old);
    }

    private void Put(Lmdb.Bytes key, ReadOnlySpan<byte> value, bool exists)
    {
        if (!exists) _count++;
        _setHash = unchecked(_setHash + RowHash.Of(key.Span, value));
        fixed (byte* valueData = value)
        {
            var put = new Lmdb.Bytes(valueData, value.Length);
            Lmdb.Check(Lmdb.PutAtCursor(_cursor, &key, &put, exists ? Lmdb.PutCurrent : 0), "cursor_put");
        }
    }

    private void Delete()
    {
        _count--;
        Lmdb.Check(Lmdb.DeleteAtCursor(_cursor, 0), "cursor_del");
    }

    private bool Find(Lmdb.Bytes key, out Lmdb.Bytes value)
    {
        fixed (Lmdb.Bytes* found = &value)
        {
            var result = Lmdb.MoveCursor(_cursor, &key, found, Lmdb.CursorMove.SetKey);
            if (result != Lmdb.NotFound) Lmdb.Check(result, "cursor_get");
            return result == 0;
        }
    }

    private void AbortWrite()
    {
        _history.End();
        if (_cursor != 0) Lmdb.CloseCursor(_cursor);
        if (_transaction != 0) Lmdb.Abort(_transaction);
        _cursor = 0;
        _transaction = 0;
        _isPrepared = false;
    }

    // If not all rows have reached the disk, nothing is lost, but the file cannot be trusted.
    private bool TrySync()
    {
        try
        {
            _runs.Sync();
            _environment.Sync();
            return true;
        }
        catch (Exception failure) when (failure is LmdbException or DiskException)
        {
            _directory.Distrust();
            return false;
        }
    }

    // What was staged is gone, so the counts no longer match the file. On a full disk the file is as the last transaction left it, and the
    // exception for that is returned. After any other failure, the next opening starts with an empty file.
    private DiskException? Break(Exception failure)
    {
        AbortWrite();
        var full = _environment.FullDiskOf(failure);
        if (!_broken && full is null) _directory.Distrust();
        _broken = true;
        return full;
    }
}
