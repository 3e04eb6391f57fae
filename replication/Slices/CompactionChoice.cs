namespace Gateway.Replication.Slices;

/// <summary>Knows which segments are empty or worth rewriting. It looks only at those that have changed. Commit thread.</summary>
internal sealed class CompactionChoice(SliceStoreOptions options, SliceCatalog catalog)
{
    /// <summary>A segment with less is not worth a file, even when the space of the rest was released.</summary>
    private const double LiveShareMin = 1.0 / 3;

    private readonly HashSet<SliceSegment> _empty = [];
    private readonly HashSet<SliceSegment> _thin = [];

    /// <summary>They are thin unless their dead slices have become holes.</summary>
    private readonly HashSet<SliceSegment> _unmeasured = [];

    /// <summary>The final segments without live slices, oldest first.</summary>
    public List<SliceSegment> FindEmpty()
    {
        Update();
        return [.. _empty.OrderBy(segment => segment.Sequence)];
    }

    public SliceSegment? FindThinnest()
    {
        // One at a time, because it costs a seek and writers wait.
        if (_unmeasured.FirstOrDefault() is { } next && next.File.TryHold())
        {
            next.HeldBytes = Math.Min(next.HeldBytes, next.File.AllocatedBytes);
            next.File.EndHold();
            next.IsUnmeasured = false;
            catalog.NoteChange(next);
        }

        Update();
        return _thin.MinBy(segment => (segment.LiveBytes, segment.Sequence));
    }

    public void Forget(SliceSegment segment)
    {
        _empty.Remove(segment);
        _thin.Remove(segment);
        _unmeasured.Remove(segment);
    }

    private void Update()
    {
        foreach (var segment in catalog.TakeChanged())
        {
            Forget(segment);
            SetOf(segment)?.Add(segment);
        }
    }

    private HashSet<SliceSegment>? SetOf(SliceSegment segment)
    {
        var (liveBytes, damaged) = catalog.UseOf(segment);
        if (!segment.IsFinal || damaged > 0) return null;
        if (liveBytes == 0) return _empty;
        if (liveBytes <= segment.Bytes * LiveShareMin) return _thin;
        if (liveBytes > segment.HeldBytes * (1 - options.DeadShareMax)) return null;

        return segment.IsUnmeasured ? _unmeasured : _thin;
    }
}
