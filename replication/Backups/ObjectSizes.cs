namespace Gateway.Replication.Backups;

/// <summary>A positive number for each of some objects. Numbers are dense, so the million packs of 20 TB take a few MiB.</summary>
internal sealed class ObjectSizes
{
    private const uint ChunkObjects = 64;

    private readonly Dictionary<ObjectId, int[]> _chunks = [];

    /// <summary>0 for an object that is not in the set.</summary>
    public int this[ObjectId id]
    {
        get => _chunks.TryGetValue(ChunkOf(id), out var chunk) ? chunk[id.Number % ChunkObjects] : 0;
        set
        {
            if (!_chunks.TryGetValue(ChunkOf(id), out var chunk)) _chunks[ChunkOf(id)] = chunk = new int[ChunkObjects];
            chunk[id.Number % ChunkObjects] = value;
        }
    }

    /// <summary>In the order of their ids.</summary>
    public IEnumerable<ObjectSize> All =>
        from first in _chunks.Keys.Order()
        from at in Enumerable.Range(0, (int)ChunkObjects)
        where _chunks[first][at] != 0
        select new ObjectSize(first with { Number = first.Number + (uint)at }, _chunks[first][at]);

    public bool Contains(ObjectId id) => this[id] != 0;

    private static ObjectId ChunkOf(ObjectId id) => id with { Number = id.Number / ChunkObjects * ChunkObjects };
}

public readonly record struct ObjectSize(ObjectId Id, int Bytes);
