using Gateway.Replication.Disks;

namespace Gateway.Replication.Trays;

/// <summary>How a host with both kinds of disks uses them (layout.md §12).</summary>
internal static class Tiers
{
    /// <summary>A spinning disk transfers a shorter slice in a fraction of the time that it needs to find it.</summary>
    public const int SmallBytes = 256 << 10;

    private const int HeadroomShare = 4;
    private const long HeadroomBytesMax = 16L << 30;

    /// <summary>Marks the nodes of the fast tier, and takes its headroom from their free space.</summary>
    public static List<NodeFacts> Assign(List<NodeFacts> nodes)
    {
        var hosts = nodes.Where(node => node.Node.Kind == DiskKind.Hdd).Select(node => node.Node.Location).ToHashSet();
        return nodes.ConvertAll(node => node.Node.Kind == DiskKind.Ssd && hosts.Contains(node.Node.Location) ? AsFast(node) : node);
    }

    /// <summary>The hosts without a spinning disk that must take a copy of all large content, and have far less space for it.</summary>
    public static List<string> FindLimitingHosts(NodeMap map, Protection protection)
    {
        var hosts = map.Nodes.Where(node => node.Node.State == StorageState.Active).GroupBy(node => node.Node.Location).ToList();
        if (!map.Nodes.Any(node => node.IsFastTier) || hosts.Exists(host => host.Any(node => !node.Answers))) return [];

        var spinning = hosts.FindAll(host => host.Any(node => node.Node.Kind == DiskKind.Hdd));
        var small = hosts.FindAll(host => 2 * SizeOf(host) < spinning.Min(other => (long?)SizeOf(other)));
        return hosts.Count - small.Count < protection.AsCopies.Width ? [.. small.Select(host => host.Key).Order()] : [];

        static long SizeOf(IEnumerable<NodeFacts> host) => host.Sum(node => node.UsedBytes + node.FreeBytes);
    }

    private static NodeFacts AsFast(NodeFacts node)
    {
        var headroom = Math.Min(node.FreeBytes, Math.Min(node.TotalBytes / HeadroomShare, HeadroomBytesMax));
        return node with { IsFastTier = true, FreeBytes = node.FreeBytes - headroom, HeadroomBytes = headroom };
    }
}
