using Gateway.Replication.Disks;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>
/// Rows in an LMDB file, as a cache of the journal (quorum-protocol.md §10.1). The file is never synced while it is in use. If it
/// cannot be trusted when it is opened, for example after a crash of the machine, it is set aside (<see cref="FormerRows"/>),
/// and the rows are rebuilt from a checkpoint and the journal. Every read checks a checksum (<see cref="LmdbValue"/>).
/// </summary>
/// <remarks>
/// The page cache provides the memory. While it stages, the writer has no snapshot of its own, because a map that must grow would wait
/// for that snapshot. Staged batches should be published every few MiB.
/// </remarks>
public sealed class LmdbRowStore : IRowStore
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
    private readonly RunFiles _runs;
    private readonly RunMover _mover;
    private volatile LmdbEnvironment _environment;
    private LmdbHistory _history;
    private nint _transaction;
    private nint _cursor;
    private long _usedBytes;
    private long _changedBytes;
    private long _count;
    private ulong _setHash;
    private bool _isPrepared;
    private bool _broken;
    private bool _disposed;

    private LmdbRowStore(LmdbDirectory directory, LmdbDamage damage, LmdbEnvironment environment)
    {
        (_directory, _damage, _environment) = (directory, damage, environment);
        _runs = directory.OpenRuns(damage);
        _mover = new RunMover(OpenRows, _runs);
        _history = new LmdbHistory(environment, _mover);
    }

    public AppliedPosition Applied { get; private set; }

    public long Count { get; private set; }

    public ulong SetHash { get; private set; }

    public ulong UncheckedThrough { get; private set; }

    public OpenRun OpenRun => _history.OpenRun;

    /// <summary>The bytes of the file that are in use, including free pages within it.</summary>
    public long UsedBytes => _environment.UsedBytes;

    /// <summary>Completes when a reader has met damage. The rows must be closed then. Opening them again sets them aside.</summary>
    public Task<LmdbException> Damaged => _damage.Found;

    /// <inheritdoc cref="LmdbDirectory.DiscardReason"/>
    internal string? DiscardReason => _directory.DiscardReason;

    /// <summary>A rebuild has not succeeded yet, so the rows from before it are still there.</summary>
    internal bool HasFormer => _directory.Former.Exists;

    /// <summary>The rows were set aside when they were opened, because they are damaged or do not add up to their hash.</summary>
    internal bool HasFoundDamage { get; private set; }

    /// <inheritdoc cref="LmdbEnvironment.IsWaitingForReaders"/>
    internal bool IsWaitingForReaders => _environment.IsWaitingForReaders;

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
            new LmdbMeta(Applied, _count, _setHash, _history.WholeSince, OpenRun.Bytes, UncheckedThrough)
                .Write(_transaction, _environment.Table);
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
        if (Applied.Index > 0 && !HasFormer) SetAside();
        try
        {
            BeginWrite();
            _environment.EnsureSpace(_usedBytes, SpareBytes);
        }
        catch (Exception failure) when (_environment.FullDiskOf(failure) is not null)
        {
            throw Break(failure)!;
        }

        Lmdb.CloseCursor(_cursor);
        Lmdb.Check(Lmdb.Drop(_transaction, _environment.Table, 0), "drop");
        Lmdb.Check(Lmdb.OpenCursor(_transaction, _environment.Table, out _cursor), "cursor_open");
        _history.Clear(_transaction);
        (_count, _setHash, UncheckedThrough) = (0, 0, 0);
        Reach(default);
        Publish();
    }

    public void DoubtCheckpoints(ulong through) => UncheckedThrough = Math.Max(UncheckedThrough, through);

    public void DropRuns() => _mover.Clear();

    /// <summary>To be called when the rows have caught up with the journal: the rebuild has succeeded.</summary>
    internal void DropFormer()
    {
        if (HasFormer) _directory.Former.Delete();
    }

    /// <summary>
    /// For a rebuild that cannot succeed: replaces the rows by those from before it. They must add up to their hash, unless an earlier
    /// version left them whole: that one would have served them as they are.
    /// </summary>
    /// <param name="isUsable">Judges their position.</param>
    internal bool TryRestoreFormer(Predicate<AppliedPosition> isUsable)
    {
        _directory.Former.NoteNeeded();
        var isWhole = _directory.Former.IsWhole;
        return TryCopyFormer(rows => isUsable(rows.Position) && (AddsUp(rows) || isWhole), doubtsAll: true);
    }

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
            store = TryOpenFile(directory);
        }
        catch (LmdbException failure) when (!failure.IsShortage)
        {
            // The damage may be in the file of a run. If opening fails again, the content is not the reason.
            directory.SetAside("their files are damaged");
            isDamaged = true;
        }

        store ??= TryOpenFile(directory)!;
        store.HasFoundDamage = isDamaged;
        try
        {
            if (store.Applied.Index == 0 && directory.Former.IsWhole) store.Convert();
            return store;
        }
        catch
        {
            store.Close();
            directory.Discard();
            throw;
        }
    }

    // Null when the file had to make room for a new one.
    private static LmdbRowStore? TryOpenFile(LmdbDirectory directory)
    {
        var damage = directory.WatchDamage();
        var environment = directory.OpenEnvironment(damage);
        LmdbRowStore? store = null;
        LmdbMeta meta;
        try
        {
            meta = environment.ReadMeta();

            // Rows without a position come from a rebuild that did not end.
            if (!meta.LacksChecksums && (meta.Position.Index > 0 || meta.Count == 0))
            {
                store = new LmdbRowStore(directory, damage, environment);
                store.Load(meta);
                return store;
            }
        }
        catch
        {
            store?.Close();
            environment.Dispose();
            throw;
        }

        environment.Dispose();
        if (meta.Position.Index > 0) directory.SetAsideWhole();
        else directory.Discard();
        directory.DiscardReason = meta.Position.Index > 0 ? "those of the earlier version are damaged" : "they are incomplete";
        return null;
    }

    private static bool AddsUp(LmdbSnapshot rows) => RowSum.Read(rows, default) == new RowSum(rows.Count, rows.SetHash);

    private LmdbSnapshot OpenRows()
    {
        while (true)
        {
            var environment = _environment;
            if (environment.TryEnter() is { } reader) return new LmdbSnapshot(environment, reader, _runs);
            ObjectDisposedException.ThrowIf(environment == _environment, this);
        }
    }

    private void Load(in LmdbMeta meta)
    {
        using var rows = OpenRows();
        (_count, _setHash, UncheckedThrough) = (meta.Count, meta.SetHash, meta.UncheckedThrough);
        Reach(meta.Position);
        _history.Load(rows, meta);
    }

    private void Close()
    {
        AbortWrite();
        _mover.Dispose();
        _runs.Dispose();
        _environment.Dispose();
    }

    // Rows that do not add up stay as they are, and the nodes are tried first: they may have what was written.
    private void Convert()
    {
        HasFoundDamage = !TryCopyFormer(AddsUp, doubtsAll: false);
        if (!HasFoundDamage && TrySync()) DropFormer();
    }

    private bool TryCopyFormer(Predicate<LmdbSnapshot> isUsable, bool doubtsAll) => _directory.Former.TryRead((rows, runs) =>
    {
        if (rows.Position.Index == 0 || !isUsable(rows)) return false;
        try
        {
            new RowCopy(this, _runs).Run(rows, runs, doubtsAll);
            return true;
        }
        catch (LmdbException failure) when (!_broken)
        {
            Clear();
            if (_environment.FullDiskOf(failure) is { } full) throw full;
            throw;
        }
    });

    // Snapshots that are open go on reading the former file.
    private void SetAside()
    {
        ObjectDisposedException.ThrowIf(_disposed || _broken, this);
        var former = _environment;
        try
        {
            _environment = _directory.Replace(_damage) ?? former;
        }
        catch (Exception failure)
        {
            if (Break(failure) is { } full) throw full;
            throw;
        }

        if (_environment == former) return;
        _history = new LmdbHistory(_environment, _mover);
        former.Retire();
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

        // Checked like any read: the hash of a damaged row would spoil the running hash, which goes into the journal.
        var exists = new LmdbMoves(_cursor, RowLimits.KeyBytesMax, _damage).TryFind(key, out var old);
        if (exists) _setHash = unchecked(_setHash - RowHash.Of(key, old.Span));
        if (hasHistory && (exists || change == RowChange.Put)) Keep(key, old.Span);
        if (change == RowChange.Put) Put(key, value, exists);
        else if (exists) Delete();
    }

    private void Keep(ReadOnlySpan<byte> key, ReadOnlySpan<byte> old)
    {
        EnsureSpace(old.Length);
        _history.Keep(_transaction, key, old);
    }

    private void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool exists)
    {
        if (!exists) _count++;
        _setHash = unchecked(_setHash + RowHash.Of(key, value));
        _damage.CheckRead(LmdbValue.Put(_cursor, key, value, exists ? Lmdb.PutCurrent : 0), "cursor_put");
    }

    private void Delete()
    {
        _count--;
        Lmdb.Check(Lmdb.DeleteAtCursor(_cursor, 0), "cursor_del");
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
            if (!IsShortage(failure)) _directory.Distrust();
            return false;
        }
    }

    // What was staged is gone, so the counts no longer match the file. On a full disk the file is as the last transaction left it, and the
    // exception for that is returned. After any other failure, the next opening starts with an empty file.
    private DiskException? Break(Exception failure)
    {
        AbortWrite();
        var full = _environment.FullDiskOf(failure);
        if (!_broken && full is null && !IsShortage(failure)) _directory.Distrust();
        _broken = true;
        return full is null ? null : _directory.Former.GiveWay(full);
    }

    private static bool IsShortage(Exception failure) =>
        failure is LmdbException { IsShortage: true } or DiskException { Fault: DiskFault.TooManyFiles };
}
