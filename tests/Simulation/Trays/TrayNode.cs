using Gateway.Replication.Slices;
using Gateway.Replication.Trays;

namespace Gateway.Simulation.Trays;

/// <summary>The slice store of a node: what was discarded never comes back, and an id is stored once.</summary>
internal sealed class TrayNode
{
    private readonly Dictionary<SliceId, (int DataColumns, int Column)> _stored = [];
    private readonly HashSet<SliceId> _discarded = [];

    public bool IsUp { get; set; } = true;

    public bool IsFull { get; set; }

    public StorageState State { get; set; }

    /// <summary>What an inventory lists. It does not look at the bytes.</summary>
    public bool Lists(Shard shard, SliceId slice) => _stored.ContainsKey(shard.Stored(slice));

    public bool Has(Shard shard, SliceId slice) => _stored.TryGetValue(shard.Stored(slice), out var part) && part == (shard.DataColumns, shard.Column);

    public void Store(Shard shard, SliceId slice)
    {
        if (IsUp && !IsFull && !_discarded.Contains(shard.Stored(slice))) _stored.TryAdd(shard.Stored(slice), (shard.DataColumns, shard.Column));
    }

    public void Drop(Predicate<uint> numbers)
    {
        foreach (var id in _stored.Keys.Where(id => IsUp && numbers(Shard.Split(id).Number)).ToList())
        {
            _stored.Remove(id);
            _discarded.Add(id);
        }
    }

    public void Empty()
    {
        _stored.Clear();
        _discarded.Clear();
    }
}
