namespace Gateway.Replication.Slices;

internal enum SliceState : byte
{
    None = 0,
    Live = 1,

    /// <summary>The copy fails its checksums; it stays until a good one is durable.</summary>
    Damaged = 2,

    /// <summary>Discarded, while its bytes still lie in a segment.</summary>
    Dead = 3,
}

/// <summary>Where a slice lies: segment, offset, length and state. 12 bytes.</summary>
internal readonly record struct SlicePlace
{
    private readonly uint _offset;
    private readonly uint _lengthAndState;

    public SlicePlace(uint segment, long offset, int length, SliceState state)
    {
        Segment = segment;
        _offset = (uint)offset;
        _lengthAndState = (uint)length << 3 | (uint)state;
    }

    public uint Segment { get; }

    public long Offset => _offset;

    public int HeaderBytes => SliceRecord.HeaderBytesAt(Offset);

    public long DataOffset => Offset + HeaderBytes;

    public int Length => (int)(_lengthAndState >> 3);

    public SliceState State => (SliceState)(_lengthAndState & 7);

    /// <summary>Bytes of the record in the segment.</summary>
    public long RecordBytes => SliceRecord.EndOf(Offset, Length) - Offset;

    public SlicePlace As(SliceState state) => new(Segment, Offset, Length, state);
}

/// <summary>All slices of a node by id. Not thread-safe.</summary>
internal sealed class SliceIndex
{
    // Both go by the first id of a chunk.
    private readonly Dictionary<SliceId, SliceChunk> _chunks = [];
    private readonly SortedSet<SliceId> _order = [];

    public long MemoryBytes { get; private set; }

    public long Live { get; private set; }

    public long LiveBytes { get; private set; }

    public int Damaged { get; private set; }

    public SlicePlace this[SliceId id]
    {
        get => _chunks.TryGetValue(ChunkOf(id), out var chunk) ? chunk[SlotOf(id)] : default;

        set
        {
            var first = ChunkOf(id);
            if (!_chunks.TryGetValue(first, out var chunk))
            {
                _chunks.Add(first, chunk = new SliceChunk());
                _order.Add(first);
            }

            Count(chunk[SlotOf(id)], -1);
            MemoryBytes -= chunk.Bytes;
            chunk[SlotOf(id)] = value;
            MemoryBytes += chunk.Bytes;
            Count(value, 1);
            if (chunk.Count > 0) return;

            _chunks.Remove(first);
            _order.Remove(first);
        }
    }

    /// <summary>Slices in the order of their ids, from one on.</summary>
    public IEnumerable<(SliceId Id, SlicePlace Place)> From(SliceId from)
    {
        foreach (var first in _order.GetViewBetween(ChunkOf(from), SliceId.MaxValue))
        {
            var chunk = _chunks[first];
            for (var slot = first < from ? SlotOf(from) : 0; slot < SliceChunk.Slots; slot++)
            {
                if (chunk[slot] is { State: not SliceState.None } place)
                    yield return (first with { Sequence = first.Sequence + (ulong)slot }, place);
            }
        }
    }

    private static int SlotOf(SliceId id) => (int)(id.Sequence % SliceChunk.Slots);

    private static SliceId ChunkOf(SliceId id) => id with { Sequence = id.Sequence - (ulong)SlotOf(id) };

    private void Count(SlicePlace place, int sign)
    {
        if (place.State == SliceState.Damaged) Damaged += sign;
        if (place.State is not (SliceState.Live or SliceState.Damaged)) return;
        Live += sign;
        LiveBytes += sign * (long)place.Length;
    }
}
