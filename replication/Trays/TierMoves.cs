using Gateway.Replication.Disks;

namespace Gateway.Replication.Trays;

/// <summary>Finds shards that belong on the other kind of disk of their host (layout.md §12).</summary>
/// <param name="takes">Whether a node can get so many more bytes.</param>
/// <param name="usedOf">The bytes of a node after the moves that are planned.</param>
internal sealed class TierMoves(NodeMap map, Func<NodeFacts, long, bool> takes, Func<NodeFacts, long> usedOf)
{
    /// <summary>Above this, old small slices make room for new ones.</summary>
    private const double HighWater = 0.9;

    /// <summary>Up to this, small slices come to the SSD.</summary>
    private const double LowWater = 0.7;

    private readonly ILookup<string, NodeFacts> _hosts = map.Nodes.ToLookup(node => node.Node.Location);
    private readonly bool _hasTiers = map.Nodes.Any(node => node.IsFastTier);

    /// <summary>A shard and its new node. The tray survives as much afterwards.</summary>
    public (Shard Shard, NodeFacts Target)? Find(Tray tray, long bytes)
    {
        if (!_hasTiers || tray.Shards.Any(shard => map[shard.Node].Presence != Presence.Up)) return null;
        var size = bytes / tray.Protection.DataColumns;
        return (
            from shard in tray.Shards
            from target in _hosts[map[shard.Node].Node.Location]
            where Belongs(tray, map[shard.Node], target, size) && takes(target, size) && IsApart(tray, shard, target)
            orderby FillOf(target, size) / target.Node.Weight
            select ((Shard, NodeFacts)?)(shard, target)).FirstOrDefault();
    }

    private bool Belongs(Tray tray, NodeFacts from, NodeFacts to, long size) => from.IsFastTier
        ? to.Node.Kind == DiskKind.Hdd && (!tray.IsSmall || FillOf(from, 0) > HighWater)
        : to.IsFastTier && tray.IsSmall && FillOf(to, size) < LowWater;

    private bool IsApart(Tray tray, Shard moved, NodeFacts target) => tray.Shards.All(shard =>
        shard == moved || shard.Node != target.Name && (target.Disk == Guid.Empty || map[shard.Node].Disk != target.Disk));

    private double FillOf(NodeFacts node, long more) => (usedOf(node) + more) / Math.Max(1.0, node.UsedBytes + node.FreeBytes);
}
