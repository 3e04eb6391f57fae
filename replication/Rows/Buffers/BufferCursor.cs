namespace Gateway.Replication.Rows.Buffers;

/// <summary>Walks rows with the changes of a write buffer over them.</summary>
internal sealed class BufferCursor(BufferTrees trees, TableChanges changes, IRowCursor below) : IRowCursor
{
    private int _put;
    private int _gap;
    private bool _hasBelow;
    private bool _isPositioned;

    /// <summary>Negative on a row of the buffer, positive on one below, and 0 where the buffer replaces one.</summary>
    private int _side;

    public ReadOnlySpan<byte> Key => _side > 0 ? below.Key : trees.KeyOf(Put);

    public ReadOnlySpan<byte> Value => _side > 0 ? below.Value : trees.ValueOf(Put);

    private int Put => _put != 0 ? _put : throw new InvalidOperationException("The cursor is not positioned on a row.");

    public bool Seek(ReadOnlySpan<byte> key)
    {
        _hasBelow = !changes.IsCleared && below.Seek(key);
        (_put, _gap, _isPositioned) = (trees.Seek(changes.Puts, key), trees.Seek(changes.Gaps, key, greater: true), true);
        return Choose();
    }

    public bool MoveNext()
    {
        if (!_isPositioned) return Seek(default);
        if (_side >= 0) _hasBelow = below.MoveNext();
        if (_side <= 0 && _put != 0) _put = trees.Seek(changes.Puts, trees.KeyOf(_put), greater: true);
        return Choose();
    }

    public void Dispose() => below.Dispose();

    private bool Choose()
    {
        while (_hasBelow && _gap != 0 && trees.ValueOf(_gap).SequenceCompareTo(below.Key) <= 0)
        {
            var end = trees.KeyOf(_gap);
            if (below.Key.SequenceCompareTo(end) < 0) _hasBelow = below.Seek(end);
            _gap = trees.Seek(changes.Gaps, end, greater: true);
        }

        _side = !_hasBelow ? -1 : _put == 0 ? 1 : trees.KeyOf(_put).SequenceCompareTo(below.Key);
        return _hasBelow || _put != 0;
    }
}
