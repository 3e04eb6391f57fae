namespace Gateway.Replication.Trays;

/// <summary>The storage nodes of a volume at one moment, and which of them fail together. Immutable.</summary>
public sealed class NodeMap
{
    private readonly Dictionary<string, NodeFacts> _byName;

    /// <summary>The number of nodes outside the fast tier in each domain, whether they work or not.</summary>
    private readonly int[] _bulkSizes;

    public NodeMap(IReadOnlyList<NodeFacts> nodes)
        : this(nodes, null)
    {
    }

    private NodeMap(IReadOnlyList<NodeFacts> nodes, int[]? bulkSizes)
    {
        Nodes = nodes;
        _byName = nodes.ToDictionary(node => node.Name);
        var active = nodes.Where(node => node.Node.State == StorageState.Active).ToList();
        Domain = active.DistinctBy(node => node.Node.Location).Count() > 1 ? FailureDomain.Host
            : active.Where(node => node.Disk != Guid.Empty).DistinctBy(node => node.Disk).Count() > 1 ? FailureDomain.Disk
            : FailureDomain.Node;
        DomainSizes = [.. active.CountBy(node => DomainOf(node.Name)).Select(domain => domain.Value)];
        var bulk = nodes.Where(node => node is { IsFastTier: false, Node.State: StorageState.Active or StorageState.Lost });
        _bulkSizes = bulkSizes ?? [.. bulk.CountBy(node => DomainOf(node.Name)).Select(domain => domain.Value)];
    }

    public IReadOnlyList<NodeFacts> Nodes { get; }

    /// <summary>The largest unit of which the volume has more than one.</summary>
    public FailureDomain Domain { get; }

    /// <summary>The number of active nodes in each domain.</summary>
    public IReadOnlyList<int> DomainSizes { get; }

    /// <summary>A node that the layout does not name is gone.</summary>
    public NodeFacts this[string node] => _byName.GetValueOrDefault(node) ?? new NodeFacts(new StorageNode(node, node), Presence.Gone);

    public string DomainOf(string node) => Domain switch
    {
        FailureDomain.Host => this[node].Node.Location,
        FailureDomain.Disk when this[node].Disk != Guid.Empty => this[node].Disk.ToString(),
        _ => node,
    };

    /// <summary>Some nodes of the same layout.</summary>
    public NodeMap With(IReadOnlyList<NodeFacts> nodes) => new(nodes, _bulkSizes);

    /// <summary>
    /// True if the other nodes are enough for a tray. The fast tier then takes no second shard of a domain: the content of a dead host
    /// would fill the SSDs of the others.
    /// </summary>
    public bool SparesFastTier(Protection protection) => PerDomainMax(protection) is var perDomain
        && _bulkSizes.Sum(size => Math.Min(size, perDomain)) >= protection.Width;

    /// <summary>How many shards of a tray the active nodes can take, with so many in each domain.</summary>
    public int Places(int perDomain) => DomainSizes.Sum(size => Math.Min(size, perDomain));

    /// <summary>The most shards of a tray in one domain: m, or more if the tray would not fit otherwise.</summary>
    public int PerDomainMax(Protection protection)
    {
        var most = Math.Max(1, protection.Spares);
        while (Places(most) < protection.Width && Places(most) < Places(most + 1)) most++;
        return most;
    }

    /// <summary>How many domains may fail, whichever they are, with enough of the nodes left; -1 if they are too few already.</summary>
    public int Survives(IEnumerable<string> nodes, int needed)
    {
        var sizes = nodes.CountBy(DomainOf).Select(domain => domain.Value).OrderDescending().ToList();
        var (spare, lost) = (sizes.Sum() - needed, -1);
        while (spare >= 0 && ++lost < sizes.Count) spare -= sizes[lost];
        return lost;
    }

    /// <summary>How much content still fits as copies: the largest G for which the nodes have G times the copies, at most G each.</summary>
    public long Fits(Protection protection)
    {
        var copies = protection.AsCopies;
        var domains = Nodes.Where(node => node.Stays).GroupBy(node => DomainOf(node.Name)).ToList();
        if (!SparesFastTier(copies)) return Fits(copies, domains.ConvertAll(domain => domain.Select(node => node.FreeBytes).ToArray()));

        // An SSD whose spinning disk has failed does not limit the volume either.
        var withBulk = domains.FindAll(domain => domain.Any(node => !node.IsFastTier));
        return Math.Max(Fits(copies, domains.ConvertAll(PlacesOf)), Fits(copies, withBulk.ConvertAll(PlacesOf)));
    }

    // The fast tier adds its space to that of the smallest other node, and is no place of its own.
    private static long[] PlacesOf(IEnumerable<NodeFacts> domain)
    {
        var areFast = domain.ToLookup(node => node.IsFastTier, node => node.FreeBytes);
        var places = areFast[false].Order().DefaultIfEmpty().ToArray();
        places[0] += areFast[true].Sum();
        return places;
    }

    private long Fits(Protection copies, List<long[]> domains)
    {
        var perDomain = PerDomainMax(copies);

        // While too few nodes are left for all copies, content is written to those that are.
        var width = Math.Min(copies.Width, domains.Sum(domain => Math.Min(domain.Length, perDomain)));
        if (width == 0) return 0;

        var (fits, tooMuch) = (0L, domains.Sum(domain => domain.Sum()) / width + 1);
        while (tooMuch - fits > 1)
        {
            var bytes = fits + (tooMuch - fits) / 2;
            var room = domains.Sum(domain => Math.Min(domain.Sum(free => Math.Min(free, bytes)), bytes * Math.Min(perDomain, width)));
            (fits, tooMuch) = room >= bytes * width ? (bytes, tooMuch) : (fits, bytes);
        }

        return fits;
    }

    /// <summary>How much content must be deleted before any fits again. Deleting frees on each node the part that it has of all.</summary>
    /// <param name="contentBytes">All content of the volume.</param>
    public long FindLacking(Protection protection, long contentBytes)
    {
        return Nodes.Select(LackingOn).Distinct().Order().FirstOrDefault(IsEnough);

        long LackingOn(NodeFacts node)
        {
            var times = Math.Max(1, (double)contentBytes / Math.Max(1, node.UsedBytes + node.OwedBytes));
            return (long)Math.Min(node.LackingBytes * times, node.LackingBytes + contentBytes);
        }

        bool IsEnough(long deleted) =>
            With([.. Nodes.Select(node => node with { FreeBytes = LackingOn(node) <= deleted ? 1 : 0 })]).Fits(protection) > 0;
    }
}

public enum FailureDomain
{
    /// <summary>All nodes are on one disk.</summary>
    Node,
    Disk,
    Host,
}
