using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>The old values of a run that a view can still need.</summary>
/// <inheritdoc cref="NeededOldValues"/>
internal sealed class ThinnedRun(uint floor, SnapshotTable named)
{
    private readonly NeededOldValues _needed = new(floor, named);
    private readonly List<byte[]> _parts = [];
    private readonly CheckpointSlice _last = new();
    private long _bytes;

    /// <summary>Adds what is needed of the next part of the run.</summary>
    /// <param name="part">A row batch.</param>
    /// <param name="earlier">See <see cref="NeededOldValues.IsNeeded"/>.</param>
    public void Add(ReadOnlyMemory<byte> part, IHistoryView? earlier)
    {
        var oldValues = new RowBatchReader(part.Span);
        while (oldValues.MoveNext())
        {
            if (!_needed.IsNeeded(oldValues.Key, earlier)) continue;
            if (_last.TryAdd(oldValues.Key, oldValues.Value)) continue;
            End();
            Invariant.Holds(_last.TryAdd(oldValues.Key, oldValues.Value), "An old value fits into a slice.");
        }
    }

    /// <summary>False if the run would be hardly smaller than it is.</summary>
    public bool IsWorthIt(long bytes) => _bytes + _last.Length <= bytes - bytes / 4;

    /// <summary>The content of the slices: at least one, because a run without any would be missing.</summary>
    public IReadOnlyList<byte[]> Finish()
    {
        if (_parts.Count == 0 || !_last.IsEmpty) End();
        return _parts;
    }

    private void End()
    {
        _parts.Add(_last.Finish().ToArray());
        _bytes += _last.Length;
        _last.Clear();
    }
}
