namespace Gateway.Replication.Rows.History;

/// <summary>Walks the rows of a <see cref="HistoryView"/>: merges the present rows with the old values of all runs.</summary>
/// <param name="present">Walks the present rows.</param>
/// <param name="runs">Walk the old values of the runs, oldest first.</param>
/// <param name="moment">Number of the moment.</param>
internal sealed class HistoryCursor(IRowCursor present, IRowCursor[] runs, uint moment) : IRowCursor
{
    private const int Present = -1;
    private const int Nowhere = -2;

    private readonly bool[] _isInRun = new bool[runs.Length];
    private readonly byte[] _key = new byte[OldValueKey.BytesMax];
    private int _keyBytes;
    private bool _isInPresent;
    private bool _isSought;

    /// <summary>Which run has the value of the row; <see cref="Present"/>, or <see cref="Nowhere"/>.</summary>
    private int _from = Nowhere;

    public ReadOnlySpan<byte> Key => _from == Nowhere ? throw NoRow() : _key.AsSpan(0, _keyBytes);

    public ReadOnlySpan<byte> Value => _from switch
    {
        Nowhere => throw NoRow(),
        Present => present.Value,
        _ => runs[_from].Value,
    };

    public bool Seek(ReadOnlySpan<byte> key)
    {
        _isSought = true;
        _isInPresent = present.Seek(key);
        for (var run = 0; run < runs.Length; run++)
        {
            _isInRun[run] = runs[run].Seek(key);

            // Old values of a shorter key may sort behind a key that goes on with a zero byte.
            while (_isInRun[run] && RowOf(run).SequenceCompareTo(key) < 0) _isInRun[run] = runs[run].MoveNext();
        }

        return Settle();
    }

    public bool MoveNext()
    {
        if (!_isSought) return Seek(default);
        if (_from == Nowhere) return false;
        Pass();
        return Settle();
    }

    public void Dispose()
    {
        present.Dispose();
        foreach (var run in runs) run.Dispose();
        _from = Nowhere;
    }

    private static InvalidOperationException NoRow() => new("The cursor is not positioned on a row.");

    private ReadOnlySpan<byte> RowOf(int run) => OldValueKey.RowOf(runs[run].Key);

    // Finds the next row that existed, from where all cursors are.
    private bool Settle()
    {
        while (TakeLeastKey())
        {
            _from = FindValue();
            if (_from == Present || _from != Nowhere && !Value.IsEmpty) return true;
            Pass();
        }

        _from = Nowhere;
        return false;
    }

    private bool TakeLeastKey()
    {
        var least = _isInPresent ? present.Key : default;
        for (var run = 0; run < runs.Length; run++)
        {
            if (_isInRun[run] && (least.IsEmpty || RowOf(run).SequenceCompareTo(least) < 0)) least = RowOf(run);
        }

        least.CopyTo(_key);
        _keyBytes = least.Length;
        return !least.IsEmpty;
    }

    // The first old value after the moment counts.
    private int FindValue()
    {
        var row = _key.AsSpan(0, _keyBytes);
        for (var run = 0; run < runs.Length; run++)
        {
            if (_isInRun[run] && RowOf(run).SequenceEqual(row) && TryPassOlder(run, row)) return run;
        }

        return _isInPresent && present.Key.SequenceEqual(row) ? Present : Nowhere;
    }

    // True if the run has an old value of the row from after the moment. The cursor is then on it.
    private bool TryPassOlder(int run, ReadOnlySpan<byte> row)
    {
        if (OldValueKey.MomentOf(runs[run].Key) > moment) return true;

        Span<byte> buffer = stackalloc byte[OldValueKey.BytesMax];
        _isInRun[run] = runs[run].Seek(buffer[..OldValueKey.Write(row, moment + 1, buffer)]);
        return _isInRun[run] && RowOf(run).SequenceEqual(row);
    }

    // Moves all cursors behind the row.
    private void Pass()
    {
        var row = _key.AsSpan(0, _keyBytes);
        if (_isInPresent && present.Key.SequenceEqual(row)) _isInPresent = present.MoveNext();

        Span<byte> buffer = stackalloc byte[OldValueKey.BytesMax];
        for (var run = 0; run < runs.Length; run++)
        {
            if (!_isInRun[run] || !RowOf(run).SequenceEqual(row)) continue;
            _isInRun[run] = runs[run].MoveNext();
            if (_isInRun[run] && RowOf(run).SequenceEqual(row))
                _isInRun[run] = runs[run].Seek(buffer[..OldValueKey.Write(row, uint.MaxValue, buffer)]);
        }
    }
}
