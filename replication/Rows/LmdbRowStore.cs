using Gateway.Replication.Disks;
using Gateway.Replication.Rows.Buffers;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Rows;

/// <summary>
/// Rows in an LMDB file, as a cache of the journal (quorum-protocol.md §10.1). Changes reach the file through write buffers
/// (<see cref="BufferedFile"/>). A crash loses those, and the journal is replayed. A file that cannot be trusted is set aside
/// (<see cref="FormerRows"/>), and the rows are rebuilt from a checkpoint. Every read checks a checksum (<see cref="LmdbValue"/>).
/// </summary>
/// <remarks>Staged batches should be published every few MiB.</remarks>
public sealed class LmdbRowStore : IRowStore
{
    private readonly LmdbDirectory _directory;
    private readonly LmdbDamage _damage;
    private readonly RunFiles _runs;
    private readonly RunMover _mover;
    private readonly RowTransaction _transaction = new();
    private readonly LmdbHistory _history;
    private volatile BufferedFile _file;
    private long _count;
    private ulong _setHash;
    private bool _isPrepared;
    private bool _broken;
    private bool _disposed;

    private LmdbRowStore(LmdbDirectory directory, LmdbDamage damage, LmdbEnvironment environment)
    {
        (_directory, _damage) = (directory, damage);
        _runs = directory.OpenRuns(damage);
        _file = new BufferedFile(environment, _runs, directory.Options);
        _mover = new RunMover(OpenRows, _runs);
        _history = new LmdbHistory(_transaction, _mover, _runs);
    }

    public AppliedPosition Applied { get; private set; }

    public long Count { get; private set; }

    public ulong SetHash { get; private set; }

    public ulong UncheckedThrough { get; private set; }

    public OpenRun OpenRun => _history.OpenRun;

    /// <summary>The bytes of the file that are in use, including free pages within it.</summary>
    public long UsedBytes => _file.Environment.UsedBytes;

    /// <summary>Completes when a reader has met damage. The rows must be closed then. Opening them again sets them aside.</summary>
    public Task<LmdbException> Damaged => _damage.Found;

    /// <inheritdoc cref="LmdbDirectory.DiscardReason"/>
    internal string? DiscardReason => _directory.DiscardReason;

    /// <summary>A rebuild has not succeeded yet, so the rows from before it are still there.</summary>
    internal bool HasFormer => _directory.Former.Exists;

    /// <summary>The rows were set aside when they were opened, because they are damaged or do not add up to their hash.</summary>
    internal bool HasFoundDamage { get; private set; }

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

        // A crash before this flush would have the rows built again.
        if (Applied.Index == 0 && position.Index > 0) _ = FlushAsync();
        Reach(position);
    }

    public void Prepare(RowBatchReader batch)
    {
        Invariant.Holds(!_transaction.IsOpen && Applied.Index > 0, "A batch is prepared on published rows.");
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
            while (oldValues.MoveNext()) _history.Stage(oldValues.Key, oldValues.Value);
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
        if (!_transaction.IsOpen) return;
        _history.DropMoved();
        _transaction.End(new LmdbMeta(Applied, _count, _setHash, _history.WholeSince, OpenRun.Bytes, UncheckedThrough));
        _history.Committed();
    }

    public Task<bool> FlushAsync() => _file.FlushAsync();

    public void Clear()
    {
        AbortWrite();
        try
        {
            if (Applied.Index > 0 && !HasFormer) SetAside();
            BeginWrite();
            _transaction.Clear(LmdbEnvironment.RowsTable);
            _history.Clear();
            (_count, _setHash, UncheckedThrough) = (0, 0, 0);
            Reach(default);
            Publish();
            _file.Flush();
        }
        catch (Exception failure)
        {
            if (Break(failure) is { } full) throw full;
            throw;
        }
    }

    public void DoubtCheckpoints(ulong through) => UncheckedThrough = Math.Max(UncheckedThrough, through);

    public void DropRuns() => _mover.Clear();

    /// <summary>To be called when the rows have caught up with the journal: the rebuild has succeeded.</summary>
    internal async Task DropFormerAsync()
    {
        if (HasFormer && (await FlushAsync() || (_file.IsDiskFull && !_directory.Former.IsNeeded))) _directory.Former.Delete();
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

    /// <summary><see cref="Dispose"/> will drop the buffers, as a crash does. The rows cannot be changed afterwards.</summary>
    public void Abandon() => _broken = true;

    /// <summary>Waits for open snapshots, flushes and closes. What was staged and not published is lost.</summary>
    public void Dispose()
    {
        if (_disposed) return;
        _disposed = true;
        AbortWrite();
        if (!_broken && !Damaged.IsCompleted) _ = TryFlush();
        Close();
        if (_file.HasFailed) _directory.Distrust();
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
        var meta = environment.Version.Meta;
        try
        {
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
            var file = _file;
            if (file.TryOpenSnapshot() is { } snapshot) return snapshot;
            ObjectDisposedException.ThrowIf(file == _file, this);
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
        _file.Dispose();
        _runs.Dispose();
        _file.Environment.Dispose();
    }

    // Rows that do not add up stay as they are, and the nodes are tried first: they may have what was written.
    private void Convert()
    {
        HasFoundDamage = !TryCopyFormer(AddsUp, doubtsAll: false);
        if (!HasFoundDamage && TryFlush()) _directory.Former.Delete();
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
            if (_file.Environment.FullDiskOf(failure) is { } full) throw full;
            throw;
        }
    });

    // Snapshots that are open go on reading the former file. If it cannot be flushed, it has the rows of an earlier entry.
    private void SetAside()
    {
        ObjectDisposedException.ThrowIf(_disposed || _broken, this);
        _ = TryFlush();
        if (_directory.Replace(_damage) is not { } environment) return;
        (var former, _file) = (_file, new BufferedFile(environment, _runs, _directory.Options));
        former.Dispose();
        former.Environment.Retire();
    }

    private void Reach(in AppliedPosition position) => (Applied, Count, SetHash) = (position, _count, _setHash);

    // The rows of a rebuild have no history yet.
    private void Write(RowBatchReader batch, bool isRebuild)
    {
        try
        {
            if (Applied.Index == 0 && !isRebuild) FollowRebuilt();
            if (_history.HasFullRun) Publish();
            BeginWrite();
            while (batch.MoveNext())
            {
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
        if (batch.Change == RowChange.Put) _history.Follow(batch.Key, batch.Value);
        else if (batch.Change == RowChange.Delete) _history.Follow(batch.Key);
    }

    private void BeginWrite()
    {
        ObjectDisposedException.ThrowIf(_disposed || _broken, this);
        if (_transaction.IsOpen) return;
        if (Damaged.IsCompleted) throw Damaged.Result;
        _transaction.Begin(_file);
    }

    private void Change(RowChange change, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool hasHistory)
    {
        if (change == RowChange.OldValue)
        {
            if (hasHistory) _history.Keep(key, value);
            return;
        }

        // Checked like any read: the hash of a damaged row would spoil the running hash, which goes into the journal.
        var exists = _transaction.TryGet(LmdbEnvironment.RowsTable, key, out var old);
        if (exists) (_count, _setHash) = (_count - 1, unchecked(_setHash - RowHash.Of(key, old)));
        if (hasHistory && (exists || change == RowChange.Put)) _history.Keep(key, old);
        if (change == RowChange.Put) Put(key, value);
        else if (exists) _transaction.DeleteRow(key);
    }

    private void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        (_count, _setHash) = (_count + 1, unchecked(_setHash + RowHash.Of(key, value)));
        _transaction.Put(LmdbEnvironment.RowsTable, key, value);
    }

    private void AbortWrite()
    {
        _transaction.End(meta: null);
        _isPrepared = false;
    }

    // The journal has what does not reach the file.
    private bool TryFlush()
    {
        try
        {
            _file.Flush();
            return true;
        }
        catch (Exception failure) when (failure is LmdbException or DiskException)
        {
            return false;
        }
    }

    // What was staged is gone, so the counts no longer match the file. On a full disk the file is as the last flush left it, and the
    // exception for that is returned. After any other failure, the next opening starts with an empty file.
    private DiskException? Break(Exception failure)
    {
        AbortWrite();
        var full = _file.Environment.FullDiskOf(failure);
        if (!_broken && full is null && !IsShortage(failure)) _directory.Distrust();
        _broken = true;
        return full is null ? null : _directory.Former.GiveWay(full);
    }

    private static bool IsShortage(Exception failure) =>
        failure is LmdbException { IsShortage: true } or DiskException { Fault: DiskFault.TooManyFiles };
}
