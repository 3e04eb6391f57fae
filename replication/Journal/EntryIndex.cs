namespace Gateway.Replication.Journal;

/// <summary>
/// Index of the log in memory: 24 bytes per entry in chunks, and runs of entries with epoch and segment. Trimming frees whole
/// chunks. Entries of segments that recovery did not read are looked for when they are asked for.
/// </summary>
/// <param name="find">The entries of the group in a segment that holds an index; none when they cannot be found.</param>
internal sealed class EntryIndex(Func<uint, ulong, IEnumerable<ScannedEntry>> find)
{
    private const int ChunkEntries = 4096;

    private readonly List<EntrySlot[]?> _chunks = [];
    private readonly List<EntryRun> _runs = [];

    /// <summary>Index of the first slot of the first chunk.</summary>
    private ulong _origin = 1;

    public LogBase Base { get; private set; }

    public bool IsBaseChainKnown { get; private set; } = true;

    public ulong LastIndex { get; private set; }

    public ulong LastEpoch => LastIndex == Base.Index ? Base.Epoch : _runs[^1].Epoch;

    public IReadOnlyList<EntryRun> Runs => _runs;

    public EntrySlot this[ulong index]
    {
        get
        {
            var slot = Peek(index);
            return slot.IsFound ? slot : Find(index);
        }

        set
        {
            if (value.Segment != 0) Move(index, value.Segment);
            Put(index, value);
        }
    }

    public void Add(ulong epoch, EntrySlot slot)
    {
        var index = LastIndex + 1;
        if (Chunk(index) == _chunks.Count) _chunks.Add(null);
        LastIndex = index;
        Put(index, slot);
        if (_runs.Count == 0 || _runs[^1].Epoch != epoch || _runs[^1].Segment != slot.Segment)
            _runs.Add(new EntryRun(index, epoch, slot.Segment));
    }

    public ulong EpochOf(ulong index) => index == Base.Index ? Base.Epoch : _runs[RunOf(index)].Epoch;

    public bool TryGetPosition(ulong index, out ulong epoch, out ulong chain)
    {
        epoch = chain = 0;
        if (index < Base.Index || index > LastIndex) return false;

        epoch = EpochOf(index);
        if (index == Base.Index)
        {
            chain = Base.Chain;
            return IsBaseChainKnown;
        }

        var slot = this[index];
        chain = slot.Chain;
        return slot.IsChainKnown;
    }

    public void TruncateFrom(ulong index)
    {
        LastIndex = Math.Max(Base.Index, index - 1);
        while (_runs.Count > 0 && _runs[^1].First > LastIndex) _runs.RemoveAt(_runs.Count - 1);
        var chunks = LastIndex < _origin ? 0 : Chunk(LastIndex) + 1;
        if (chunks < _chunks.Count) _chunks.RemoveRange(chunks, _chunks.Count - chunks);
    }

    /// <summary>Forgets the entries up to a position; it becomes the base.</summary>
    public void TrimTo(LogBase newBase, bool isChainKnown)
    {
        var index = newBase.Index;
        Base = newBase;
        IsBaseChainKnown = isChainKnown;
        while (_runs.Count > 1 && _runs[1].First <= index + 1) _runs.RemoveAt(0);
        if (index == LastIndex) _runs.Clear();
        while (_chunks.Count > 0 && _origin + ChunkEntries <= index + 1)
        {
            _chunks.RemoveAt(0);
            _origin += ChunkEntries;
        }
    }

    public void Reset(LogBase newBase, bool isChainKnown = true)
    {
        _chunks.Clear();
        _runs.Clear();
        Base = newBase;
        IsBaseChainKnown = isChainKnown;
        LastIndex = newBase.Index;
        _origin = newBase.Index + 1;
    }

    /// <summary>Takes over what is known of a log without its entries, except where the last one lies.</summary>
    public void Restore(LogSummary summary)
    {
        Reset(summary.Base, summary.IsBaseChainKnown);
        if (summary.LastIndex == Base.Index) return;

        LastIndex = summary.LastIndex;
        _runs.AddRange(summary.Runs);
        while (_chunks.Count <= Chunk(LastIndex)) _chunks.Add(null);
        Put(LastIndex, summary.Last);
    }

    /// <summary>False when the entry was not looked for since the start.</summary>
    private bool IsFound(ulong index) => Peek(index).IsFound;

    private EntrySlot Find(ulong index)
    {
        var at = RunOf(index);
        var end = at + 1 < _runs.Count ? _runs[at + 1].First : LastIndex + 1;
        foreach (var entry in find(_runs[at].Segment, index))
        {
            // Others of the group may have been cut, trimmed or repaired since.
            if (entry.Index >= _runs[at].First && entry.Index < end && entry.Index > Base.Index && !IsFound(entry.Index))
                Put(entry.Index, entry.Slot);
        }

        if (!IsFound(index)) Put(index, EntrySlot.Damaged);
        return Peek(index);
    }

    /// <summary>An entry was written again, in another segment.</summary>
    private void Move(ulong index, uint segment)
    {
        var at = RunOf(index);
        var run = _runs[at];
        if (run.Segment == segment) return;

        var isLast = index == (at + 1 < _runs.Count ? _runs[at + 1].First - 1 : LastIndex);
        if (!isLast) _runs.Insert(at + 1, run with { First = index + 1 });
        _runs.Insert(at + 1, new EntryRun(index, run.Epoch, segment));
        if (run.First >= index) _runs.RemoveAt(at);
    }

    private int RunOf(ulong index)
    {
        int low = 0, high = _runs.Count - 1;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (_runs[middle].First <= index) low = middle;
            else high = middle - 1;
        }

        return low;
    }

    private EntrySlot Peek(ulong index) => _chunks[Chunk(index)] is { } chunk ? chunk[Within(index)] : default;

    private void Put(ulong index, EntrySlot slot) => (_chunks[Chunk(index)] ??= new EntrySlot[ChunkEntries])[Within(index)] = slot;

    private int Chunk(ulong index) => (int)((index - _origin) / ChunkEntries);

    private int Within(ulong index) => (int)((index - _origin) % ChunkEntries);
}
