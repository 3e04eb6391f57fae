namespace Gateway.Replication.Slices;

/// <summary>The slices and segments of a node in memory, shared by the commit thread and the readers.</summary>
/// <remarks>One lock, never held during I/O.</remarks>
internal sealed class SliceCatalog
{
    /// <summary>Slices that a long listing looks at before it releases the lock.</summary>
    private const int PageSlices = 1024;

    private const int SegmentMemoryBytes = 512;

    private readonly Lock _gate = new();
    private readonly SliceIndex _index = new();
    private readonly Dictionary<uint, SliceSegment> _segments = [];
    private readonly SortedSet<uint> _sequences = [];

    /// <summary>
    /// Older copies of repaired or moved slices, whose records still lie in a segment: a discard must be remembered until they
    /// are gone too.
    /// </summary>
    private readonly Dictionary<SliceId, SlicePlace> _superseded = [];

    private HashSet<SliceSegment> _changed = [];
    private IndexMemory? _memory;
    private long _reportedBytes;

    public long DamageFound { get; private set; }

    public long DamageRepaired { get; private set; }

    public (long Count, long Bytes, int Damaged) Totals
    {
        get
        {
            lock (_gate) return (_index.Live, _index.LiveBytes, _index.Damaged);
        }
    }

    public List<SliceSegment> Segments
    {
        get
        {
            lock (_gate) return [.. _segments.Values];
        }
    }

    /// <summary>The sequence of the newest segment; 0 without any.</summary>
    public uint LastSequence
    {
        get
        {
            lock (_gate) return _sequences.Max;
        }
    }

    /// <summary>Keeps its memory in this sum until it is closed. The figure is renewed whenever a segment comes or goes.</summary>
    public void ReportTo(IndexMemory memory)
    {
        lock (_gate) Report(memory);
    }

    public void Add(SliceSegment segment)
    {
        lock (_gate)
        {
            _segments.Add(segment.Sequence, segment);
            _sequences.Add(segment.Sequence);
            Report(_memory);
            _changed.Add(segment);
        }
    }

    /// <summary>The first segment in a range of sequences, with a use that the caller ends.</summary>
    public SliceSegment? TryUseFirst(uint first, uint last)
    {
        if (first > last) return null;

        lock (_gate) return _segments.GetValueOrDefault(_sequences.GetViewBetween(first, last).Min) is { } one && one.TryUse() ? one : null;
    }

    /// <summary>Under the lock, because a slice that is found damaged is subtracted and added again.</summary>
    public (long LiveBytes, int Damaged) UseOf(SliceSegment segment)
    {
        lock (_gate) return (segment.LiveBytes, segment.Damaged);
    }

    public void NoteChange(SliceSegment segment)
    {
        lock (_gate)
        {
            if (_segments.ContainsKey(segment.Sequence)) _changed.Add(segment);
        }
    }

    /// <summary>The segments that may have become worth compacting since the last call.</summary>
    public IReadOnlyCollection<SliceSegment> TakeChanged()
    {
        lock (_gate)
        {
            if (_changed.Count == 0) return [];

            var changed = _changed;
            _changed = [];
            return changed;
        }
    }

    public void NoteFound(int records)
    {
        lock (_gate) DamageFound += records;
    }

    /// <summary>The place of a slice, without its segment.</summary>
    public SlicePlace Find(SliceId id)
    {
        lock (_gate) return _index[id];
    }

    /// <summary>
    /// The segment in which a discarded slice lies; null when it is gone. For the commit thread, which alone drops segments.
    /// </summary>
    public SliceSegment? FindDead(SliceId id, out SlicePlace place)
    {
        lock (_gate)
        {
            place = _index[id];
            return place.State == SliceState.Dead ? _segments.GetValueOrDefault(place.Segment) : null;
        }
    }

    /// <summary>The place of a slice with a use of its segment, which the caller ends; null when it is not there.</summary>
    public SliceSegment? TryUse(SliceId id, out SlicePlace place)
    {
        lock (_gate)
        {
            place = _index[id];
            return place.State is SliceState.Live or SliceState.Damaged
                && _segments.TryGetValue(place.Segment, out var segment) && segment.TryUse()
                ? segment : null;
        }
    }

    /// <summary>A copy became durable at a place; an older one, damaged or being moved, is no longer the slice's.</summary>
    public void Publish(SliceId id, SlicePlace place)
    {
        lock (_gate)
        {
            var old = _index[id];
            if (old.State == SliceState.Dead) return;
            if (old.State == SliceState.Damaged) DamageRepaired++;
            Replace(id, old, place);
        }
    }

    /// <summary>A record found at start. Of two copies the later counts, unless only the earlier is intact.</summary>
    public void Load(SliceId id, SlicePlace place)
    {
        lock (_gate)
        {
            var old = _index[id];
            if (old.State == place.State ? old.Segment > place.Segment : old.State == SliceState.Live) _superseded[id] = place;
            else Replace(id, old, place);
        }
    }

    /// <summary>Moves a slice, unless it was discarded or rewritten meanwhile.</summary>
    public void Move(SliceId id, SlicePlace from, SlicePlace to)
    {
        lock (_gate)
        {
            if (_index[id] != from) return;
            Uncount(from);
            _superseded.TryAdd(id, from);
            _index[id] = to;
            Count(to);
        }
    }

    /// <summary>True when the slice was there; its bytes stay until its segment goes.</summary>
    public bool Discard(SliceId id)
    {
        lock (_gate)
        {
            var old = _index[id];
            if (old.State is not (SliceState.Live or SliceState.Damaged)) return false;
            Uncount(old);
            _index[id] = old.As(SliceState.Dead);
            return true;
        }
    }

    /// <summary>True when the slice is discarded and another segment has a record of it, from which a start would bring it back.</summary>
    public bool IsDeadOutside(SliceId id, SliceSegment segment)
    {
        lock (_gate)
        {
            return _index[id] is { State: SliceState.Dead } place
                && (place.Segment != segment.Sequence || _superseded.TryGetValue(id, out var older) && older.Segment != segment.Sequence);
        }
    }

    public void MarkDamaged(SliceId id, SlicePlace found)
    {
        lock (_gate)
        {
            if (_index[id] != found || found.State != SliceState.Live) return;
            Uncount(found);
            _index[id] = found.As(SliceState.Damaged);
            Count(_index[id]);
            DamageFound++;
        }
    }

    /// <summary>Forgets a segment and the dead slices in it. The caller ends the catalog's use of its file.</summary>
    public void Drop(SliceSegment segment, IReadOnlyList<FooterEntry> records)
    {
        lock (_gate)
        {
            _segments.Remove(segment.Sequence);
            _sequences.Remove(segment.Sequence);
            _changed.Remove(segment);
            Report(_memory);
            foreach (var (_, id, length) in records)
            {
                if (length == 0) continue;
                if (_superseded.TryGetValue(id, out var older) && older.Segment == segment.Sequence) _superseded.Remove(id);
                if (_index[id] is { State: SliceState.Dead } place && place.Segment == segment.Sequence)
                    _index[id] = _superseded.Remove(id, out older) ? older.As(SliceState.Dead) : default;
            }
        }
    }

    /// <summary>The slices in a segment, by offset. It looks at all slices of the node, so it is only for a damaged footer.</summary>
    public List<FooterEntry> SearchRecords(SliceSegment segment)
    {
        List<(SliceId Id, SlicePlace Place)> found = [], page;
        for (var from = default(SliceId); ; from = page[^1].Id.Next())
        {
            lock (_gate) page = [.. _index.From(from).Take(PageSlices)];
            found.AddRange(page.Where(IsInside));
            if (page.Count < PageSlices) break;
        }

        lock (_gate) found.AddRange(_superseded.Select(older => (older.Key, older.Value)).Where(IsInside));
        return [.. found.Select(one => new FooterEntry(one.Place.Offset, one.Id, one.Place.Length)).OrderBy(one => one.Offset)];

        bool IsInside((SliceId Id, SlicePlace Place) slice) => slice.Place.Segment == segment.Sequence;
    }

    /// <summary>Runs of intact slices from an id on; false when the list was cut. Long runs are cut too.</summary>
    public bool ListRuns(SliceId first, int runsMax, List<(SliceId First, ulong Count)> runs)
    {
        lock (_gate)
        {
            var slicesLeft = Math.Max(runsMax, PageSlices);
            foreach (var (id, place) in _index.From(first))
            {
                if (place.State != SliceState.Live) continue;
                if (slicesLeft-- == 0) return false;
                if (runs.Count > 0 && runs[^1] is var last && last.First.Epoch == id.Epoch
                    && last.First.Sequence + last.Count == id.Sequence)
                {
                    runs[^1] = (last.First, last.Count + 1);
                    continue;
                }

                if (runs.Count == runsMax) return false;
                runs.Add((id, 1));
            }

            return true;
        }
    }

    public void Close()
    {
        lock (_gate) Report(null);
        foreach (var segment in Segments) segment.EndUse();
    }

    private void Report(IndexMemory? memory)
    {
        var bytes = memory is null ? 0 : _index.MemoryBytes + (long)_segments.Count * SegmentMemoryBytes;
        (memory ?? _memory)?.Add(bytes - _reportedBytes);
        (_memory, _reportedBytes) = (memory, bytes);
    }

    private void Replace(SliceId id, SlicePlace old, SlicePlace place)
    {
        Uncount(old);
        if (old.State != SliceState.None && old.Segment != place.Segment) _superseded[id] = old;
        _index[id] = place;
        Count(place);
    }

    private void Count(SlicePlace place)
    {
        if (!_segments.TryGetValue(place.Segment, out var segment)) return;
        if (place.State == SliceState.Damaged) segment.Damaged++;
        if (place.State is SliceState.Live or SliceState.Damaged) segment.LiveBytes += place.RecordBytes;
    }

    private void Uncount(SlicePlace place)
    {
        if (!_segments.TryGetValue(place.Segment, out var segment)) return;
        _changed.Add(segment);
        if (place.State == SliceState.Damaged) segment.Damaged--;
        if (place.State is SliceState.Live or SliceState.Damaged) segment.LiveBytes -= place.RecordBytes;
    }
}
