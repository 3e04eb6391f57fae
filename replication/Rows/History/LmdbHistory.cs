using Gateway.Replication.Rows.Buffers;

namespace Gateway.Replication.Rows.History;

/// <summary>
/// Keeps old values in the rows' file, in the transaction that changes the rows. Each run has a table until it is in a file of its own
/// (<see cref="RunMover"/>). The next but three waits for that.
/// </summary>
/// <remarks>Belongs to the writer of the rows.</remarks>
internal sealed class LmdbHistory(RowTransaction transaction, RunMover mover, RunFiles files)
{
    private readonly HistoryRule _rule = new();
    private readonly HistoryRule _markedRule = new();
    private OpenRun _markedRun;
    private bool _hasChangedHistory;

    /// <summary>The first run whose table has all its old values.</summary>
    public uint WholeSince { get; private set; }

    public OpenRun OpenRun { get; private set; }

    /// <summary>True when the transaction has begun a run. It must be committed before another one begins.</summary>
    public bool HasFullRun { get; private set; }

    public static int TableOf(uint run) => 1 + (int)(run % LmdbEnvironment.RunTablesCount);

    /// <summary>The oldest run that may still have a table.</summary>
    public static uint OldestTable(uint openRun) =>
        openRun < LmdbEnvironment.RunTablesCount ? 0 : openRun - LmdbEnvironment.RunTablesCount + 1;

    public bool Keeps(ReadOnlySpan<byte> row) => _rule.Keeps(row);

    /// <summary>Goes on with what is in the file.</summary>
    public void Load(IRowReader rows, in LmdbMeta meta)
    {
        _rule.Load(rows);
        (OpenRun, WholeSince) = (new OpenRun(_rule.Run, meta.OpenRunBytes), meta.WholeSince);
    }

    /// <summary>Goes on behind rows that were built from a checkpoint, which was written in the middle of a run.</summary>
    public void LoadRebuilt(IRowReader rows)
    {
        _rule.Load(rows);
        if (_rule.Run == 0) return;

        // The open run is whole if the checkpoint had its old values too.
        var isWhole = OpenRun.Number == _rule.Run;
        if (!isWhole) OpenRun = new OpenRun(_rule.Run, 0);
        WholeSince = isWhole ? _rule.Run : _rule.Run + 1;
    }

    /// <summary>
    /// Keeps the old value of a row, unless the row has changed before in this moment. An empty value: the row did not exist.
    /// </summary>
    public void Keep(ReadOnlySpan<byte> row, ReadOnlySpan<byte> old)
    {
        Span<byte> buffer = stackalloc byte[OldValueKey.BytesMax];
        Stage(buffer[..OldValueKey.Write(row, _rule.Moment, buffer)], old);
    }

    /// <summary>To be called before <see cref="Stage"/>, and also if the run has no old value yet.</summary>
    public void BeginStaged(uint run)
    {
        if (OpenRun.Number != run) OpenRun = new OpenRun(run, 0);
    }

    /// <inheritdoc cref="IRowStore.StageRun"/>
    public void Stage(ReadOnlySpan<byte> key, ReadOnlySpan<byte> old)
    {
        var table = TableOf(OpenRun.Number);
        if (transaction.TryGet(table, key, out _)) return;
        transaction.Put(table, key, old);
        OpenRun = OpenRun with { Bytes = OpenRun.Bytes + key.Length + old.Length };
    }

    /// <summary>To be called with each row that is put.</summary>
    public void Follow(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _rule.Follow(key, value);
        _hasChangedHistory |= key.SequenceEqual(HistoryRow.Key);
        if (_rule.Run != OpenRun.Number) BeginRun();
    }

    /// <summary>To be called with each row that is deleted.</summary>
    public void Follow(ReadOnlySpan<byte> key)
    {
        _rule.Follow(key);
        _hasChangedHistory |= key.SequenceEqual(HistoryRow.Key);
    }

    /// <summary>To be called before a transaction that may be aborted.</summary>
    public void Mark()
    {
        _markedRule.CopyFrom(_rule);
        _markedRun = OpenRun;
    }

    /// <summary>Goes back to the <see cref="Mark"/>, when the transaction is aborted.</summary>
    public void Rewind()
    {
        _rule.CopyFrom(_markedRule);
        (OpenRun, HasFullRun) = (_markedRun, false);
    }

    /// <summary>Drops the tables of runs that are in files. Under load, that is often before they are flushed.</summary>
    public void DropMoved()
    {
        for (var run = Math.Max(Math.Max(1, WholeSince), OldestTable(OpenRun.Number)); run < OpenRun.Number && files.Has(run); run++)
        {
            transaction.Clear(TableOf(run));
            WholeSince = run + 1;
        }
    }

    /// <summary>To be called when the transaction is committed.</summary>
    public void Committed()
    {
        if (HasFullRun || _hasChangedHistory) mover.Wake();
        (HasFullRun, _hasChangedHistory) = (false, false);
    }

    /// <summary>Drops everything that is in the rows' file.</summary>
    public void Clear()
    {
        for (var run = 0u; run < LmdbEnvironment.RunTablesCount; run++) transaction.Clear(TableOf(run));
        _rule.Reset();
        (OpenRun, WholeSince, HasFullRun) = (default, 0, false);
    }

    private void BeginRun()
    {
        const uint tables = LmdbEnvironment.RunTablesCount;
        var run = _rule.Run;
        if (run >= tables && run - tables >= Math.Max(1, WholeSince)) mover.WaitFor(run - tables);
        transaction.Clear(TableOf(run));
        (OpenRun, HasFullRun) = (new OpenRun(run, 0), true);
    }
}
