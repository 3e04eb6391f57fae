using Gateway.Replication.Disks;

namespace Gateway.Replication.Slices;

/// <summary>Builds the catalog at start: from the index, and from the segments that it lacks.</summary>
internal sealed class SliceRecovery(IDisk disk, SliceStoreOptions options, SliceCatalog catalog, SliceWriter writer)
{
    private readonly SortedSet<uint> _unread = [];
    private readonly List<SliceSegment> _unsealed = [];
    private readonly List<List<SliceId>> _discarded = [];
    private SliceSegment? _open;
    private uint _lastSequence;

    public void Run(SegmentIndex index)
    {
        var names = disk.List();
        foreach (var name in names)
        {
            if (name == SliceFormat.PartialName) disk.Delete(name);
            if (SliceFormat.TryParseName(name, out var sequence)) _unread.Add(sequence);
        }

        _lastSequence = _unread.Max;
        index.Load(names, Take);
        foreach (var sequence in _unread) Scan(sequence);
        foreach (var id in _discarded.SelectMany(ids => ids)) catalog.Discard(id);
        catalog.NoteFound(catalog.Totals.Damaged);

        // What the scan accepted may have been in the page cache only.
        _open?.File.Sync();
        if (_open is not null) _open.DurableEnd = _open.End;
        foreach (var segment in _unsealed) writer.Seal(segment);
        writer.Flush();
        writer.Resume(_open, _lastSequence + 1);
    }

    private SliceSegment? Take(SegmentSummary summary)
    {
        // Also for a segment that is gone: a new one with its sequence would be taken for it.
        _lastSequence = Math.Max(_lastSequence, summary.Sequence);
        if (!_unread.Remove(summary.Sequence)) return null;

        var file = SliceSegment.FileOf(disk, summary.Sequence, options.Files);
        var segment = new SliceSegment(summary.Sequence, file, summary.Bytes) { HasEndMark = summary.HasEndMark, IsUnmeasured = true };
        segment.MakeFinal();
        catalog.Add(segment);
        Load(summary.Slices, summary.Discarded);
        return segment;
    }

    private void Scan(uint sequence)
    {
        var file = SliceSegment.FileOf(disk, sequence, options.Files);
        var segment = new SliceSegment(sequence, file, file.Length);
        catalog.Add(segment);
        var scan = new SliceScan(segment, options.Suspect);
        scan.Run();
        Load(scan.Slices, scan.Discarded);
        catalog.NoteFound(scan.LostRecords);
        if (segment.IsSealed) writer.MakeFinal(segment);
        else if (sequence == _lastSequence && !scan.IsTorn && !options.Suspect && segment.Bytes == options.SegmentBytes) _open = segment;
        else _unsealed.Add(segment);
    }

    private void Load(List<(SliceId Id, SlicePlace Place)> slices, List<SliceId> discarded)
    {
        foreach (var (id, place) in slices) catalog.Load(id, place);
        _discarded.Add(discarded);
    }
}
