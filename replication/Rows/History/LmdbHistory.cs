namespace Gateway.Replication.Rows.History;

/// <summary>
/// Keeps old values in the rows' file, in the transaction that changes the rows. Each run has a table until the next but three needs it.
/// By then it is in a file of its own (<see cref="RunMover"/>).
/// </summary>
/// <remarks>Belongs to the writer of the rows.</remarks>
internal sealed class LmdbHistory(LmdbEnvironment environment, RunMover mover)
{
    private readonly HistoryRule _rule = new();
    private readonly HistoryRule _markedRule = new();
    private OpenRun _markedRun;
    private nint _cursor;
    private bool _hasChangedHistory;

    /// <summary>The first run whose old values were all kept here.</summary>
    public uint WholeSince { get; private set; }

    public OpenRun OpenRun { get; private set; }

    /// <summary>True when the transaction has begun a run. It must be committed before another one begins.</summary>
    public bool HasFullRun { get; private set; }

    public static uint TableOf(LmdbEnvironment environment, uint run) =>
        environment.RunTables[(int)(run % (uint)environment.RunTables.Count)];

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
    public void Keep(nint transaction, ReadOnlySpan<byte> row, ReadOnlySpan<byte> old)
    {
        Span<byte> buffer = stackalloc byte[OldValueKey.BytesMax];
        Put(transaction, buffer[..OldValueKey.Write(row, _rule.Moment, buffer)], old);
    }

    /// <summary>To be called before <see cref="Stage"/>, and also if the run has no old value yet.</summary>
    public void BeginStaged(uint run)
    {
        if (OpenRun.Number != run) OpenRun = new OpenRun(run, 0);
    }

    /// <inheritdoc cref="IRowStore.StageRun"/>
    public void Stage(nint transaction, ReadOnlySpan<byte> key, ReadOnlySpan<byte> old) => Put(transaction, key, old);

    /// <summary>To be called with each row that is put.</summary>
    public void Follow(nint transaction, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _rule.Follow(key, value);
        _hasChangedHistory |= key.SequenceEqual(HistoryRow.Key);
        if (_rule.Run != OpenRun.Number) BeginRun(transaction);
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

    /// <summary>To be called before the transaction ends.</summary>
    public void End()
    {
        if (_cursor != 0) Lmdb.CloseCursor(_cursor);
        _cursor = 0;
    }

    /// <summary>To be called when the transaction is committed.</summary>
    public void Committed()
    {
        if (HasFullRun || _hasChangedHistory) mover.Wake();
        (HasFullRun, _hasChangedHistory) = (false, false);
    }

    /// <summary>Drops everything that is in the rows' file.</summary>
    public void Clear(nint transaction)
    {
        End();
        foreach (var table in environment.RunTables) Lmdb.Check(Lmdb.Drop(transaction, table, 0), "drop");
        _rule.Reset();
        (OpenRun, WholeSince, HasFullRun) = (default, 0, false);
    }

    private void Put(nint transaction, ReadOnlySpan<byte> key, ReadOnlySpan<byte> old)
    {
        if (_cursor == 0)
            Lmdb.Check(Lmdb.OpenCursor(transaction, TableOf(environment, OpenRun.Number), out _cursor), "cursor_open");

        var result = LmdbValue.Put(_cursor, key, old, Lmdb.PutNew);
        if (result == Lmdb.KeyExists) return;
        Lmdb.Check(result, "cursor_put");
        OpenRun = OpenRun with { Bytes = OpenRun.Bytes + key.Length + old.Length };
    }

    private void BeginRun(nint transaction)
    {
        End();
        var run = _rule.Run;
        var tables = (uint)environment.RunTables.Count;
        if (run >= tables && run - tables >= Math.Max(1, WholeSince)) mover.WaitFor(run - tables);
        Lmdb.Check(Lmdb.Drop(transaction, TableOf(environment, run), 0), "drop");
        (OpenRun, HasFullRun) = (new OpenRun(run, 0), true);
    }
}
