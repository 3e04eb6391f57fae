using System.Text;
using Gateway.Replication.Checksums;

namespace Gateway.Replication.Trays;

/// <summary>Chooses the nodes for new shards: apart from each other, and at random by their free space (layout.md §4).</summary>
/// <param name="random">Used by one thread at a time.</param>
internal sealed class NodeChoice(NodeMap map, Random random)
{
    /// <summary>With random sets among many nodes, any few disks that fail together would have some tray in common.</summary>
    private const int Neighbours = 16;
    private const int AnywhereMax = 32;
    private const int Draws = 4;

    private readonly List<NodeFacts> _ring = [.. map.Nodes.OrderBy(node => Crc32C.Compute(Encoding.UTF8.GetBytes(node.Name)))];

    /// <summary>Returns up to <paramref name="count"/> nodes; fewer if there are no more.</summary>
    /// <param name="kept">The nodes of the other shards.</param>
    /// <param name="rank">Lower ranks are taken first. Null for a node that cannot be taken.</param>
    /// <param name="isSmall">Among nodes that are equally far apart, the fast tier is taken first. Otherwise it is taken last.</param>
    public List<string> Choose(
        Protection protection, IReadOnlyList<string> kept, int count, Func<NodeFacts, int?> rank, bool isSmall = false)
    {
        if (count == 0) return [];

        var windows = Enumerable.Range(0, Draws).Select(_ => Window(kept));
        var sets = (_ring.Count > AnywhereMax ? windows.Append(_ring) : windows)
            .Select(window => (IsNear: window != _ring, Nodes: Draw(window, protection, kept, count, rank, isSmall)));
        return [.. sets.MaxBy(set => (
            set.Nodes.Count, -set.Nodes.Sum(node => rank(node)), set.IsNear, set.Nodes.Min(node => (double?)RoomOf(node))))
            .Nodes.Select(node => node.Name)];
    }

    // The part of a node that is free, not the bytes: otherwise small nodes would stay empty until the large ones are full.
    private static double RoomOf(NodeFacts node) => node.Node.Weight * node.FreeBytes / Math.Max(1.0, node.FreeBytes + node.UsedBytes);

    /// <summary>The number of nodes in the same rack (1) or zone (2).</summary>
    private static int Sharing(List<NodeFacts> taken, NodeFacts node, int levels) =>
        taken.Count(other => Above(other.Node.Location, levels).SequenceEqual(Above(node.Node.Location, levels)));

    private static ReadOnlySpan<char> Above(ReadOnlySpan<char> location, int levels) =>
        levels == 0 ? location : Above(location[..Math.Max(0, location.LastIndexOf('/'))], levels - 1);

    private List<NodeFacts> Window(IReadOnlyList<string> kept)
    {
        if (_ring.Count <= AnywhereMax) return _ring;

        var anchor = kept.Count == 0 ? -1 : _ring.IndexOf(map[kept[random.Next(kept.Count)]]);
        var first = anchor < 0 ? random.Next(_ring.Count) : anchor + _ring.Count - Neighbours / 2;
        return [.. Enumerable.Range(first, Neighbours).Select(at => _ring[at % _ring.Count])];
    }

    private List<NodeFacts> Draw(
        List<NodeFacts> window, Protection protection, IReadOnlyList<string> kept, int count, Func<NodeFacts, int?> rank, bool isSmall)
    {
        var (perDomain, sparesFastTier) = (map.PerDomainMax(protection), map.SparesFastTier(protection));
        var taken = kept.Select(node => map[node]).ToList();
        var left = window.Where(node => !kept.Contains(node.Name) && rank(node) is not null)
            .OrderBy(node => node.IsFastTier != isSmall)
            .ThenBy(node => -Math.Log(1 - random.NextDouble()) / (node.Node.Weight * Math.Max(1, node.FreeBytes))).ToList();
        while (taken.Count < kept.Count + count)
        {
            left.RemoveAll(node => InDomain(node) >= (sparesFastTier && node.IsFastTier ? 1 : perDomain));
            if (left.MinBy(node => (rank(node), InDomain(node), Sharing(taken, node, 2), Sharing(taken, node, 1))) is not { } best) break;

            left.Remove(best);
            taken.Add(best);
        }

        return taken[kept.Count..];

        int InDomain(NodeFacts node) => taken.Count(other => map.DomainOf(other.Name) == map.DomainOf(node.Name));
    }
}
