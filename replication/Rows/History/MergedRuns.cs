namespace Gateway.Replication.Rows.History;

/// <summary>Walks the old values of several runs in the order of their keys.</summary>
internal sealed class MergedRuns : IDisposable
{
    private readonly IRunReader[] _runs;
    private readonly IRowCursor[] _cursors;
    private readonly bool[] _hasMore;
    private readonly bool _disposesRuns;
    private int _at = -1;

    /// <param name="runs">The runs.</param>
    /// <param name="from">The first key, or what it begins with.</param>
    /// <param name="disposesRuns">The readers are of no use afterwards.</param>
    public MergedRuns(IRunReader[] runs, ReadOnlySpan<byte> from = default, bool disposesRuns = true)
    {
        (_runs, _disposesRuns) = (runs, disposesRuns);
        _cursors = Array.ConvertAll(runs, run => run.OpenCursor());
        _hasMore = new bool[runs.Length];
        for (var run = 0; run < runs.Length; run++) _hasMore[run] = _cursors[run].Seek(from);
    }

    public ReadOnlySpan<byte> Key => _cursors[_at].Key;

    public ReadOnlySpan<byte> Value => _cursors[_at].Value;

    public bool MoveNext()
    {
        if (_at >= 0) _hasMore[_at] = _cursors[_at].MoveNext();
        _at = -1;
        for (var i = 0; i < _cursors.Length; i++)
        {
            if (_hasMore[i] && (_at < 0 || _cursors[i].Key.SequenceCompareTo(_cursors[_at].Key) < 0)) _at = i;
        }

        return _at >= 0;
    }

    public void Dispose()
    {
        foreach (var cursor in _cursors) cursor.Dispose();
        if (!_disposesRuns) return;
        foreach (var run in _runs) run.Dispose();
    }
}
