using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Quorum;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Chooses the nodes of new trays, and the rule by which their slices are durable (layout.md §3).</summary>
/// <remarks>One caller at a time may plan.</remarks>
internal sealed class TrayOpening(VolumePeers peers, StorageSurvey survey, long trayBytesMax, Random random, TimeProvider time)
{
    private const int OpenMax = 8;

    /// <summary>A tray takes at most this part of its smallest node, so that small disks fill evenly.</summary>
    private const int NodeShare = 64;

    /// <inheritdoc cref="Protection.CopiesNeeded"/>
    public static int CopiesNeeded(VolumeRecord record, Protection protection) => protection.CopiesNeeded(record.Members.Count);

    /// <summary>True if a new tray could do without the nodes of this one that are slow.</summary>
    public bool HasAlternative(OpenTray tray) => peers.Record.Layout is { } layout && survey.Read(layout).Nodes
        .Count(node => RankOf(node) == 0) >= Math.Max(CopiesNeeded(peers.Record, tray.Tray.Protection), tray.Nodes.Peers.Length - 1);

    /// <summary>Plans enough trays to use all nodes, numbered from the first on. Unavailable if too few nodes answer.</summary>
    public (StoreOutcome Outcome, List<OpenTray> Trays) Plan(VolumeLayout layout, TrayUse use, TrayId first)
    {
        var copies = layout.ClassOf(use.Class).Protection.AsCopies;
        var (map, needed) = (survey.Read(layout), CopiesNeeded(peers.Record, copies));
        var (choice, trays, used) = (new NodeChoice(map, random), new List<OpenTray>(), new HashSet<string>());
        var wantsFast = use.IsSmall && map.Nodes.Any(node => node.IsFastTier);
        var otherTier = map.Nodes.Where(node => node.IsFastTier != wantsFast).Select(node => node.Name).ToList();
        var count = Math.Clamp(map.Nodes.Count(node => RankOf(node) == 0 && node.IsFastTier == wantsFast) / copies.Width, 1, OpenMax);
        while (trays.Count < count)
        {
            // Among equals, nodes that no other open tray has: the writes then go to as many disks as possible.
            var nodes = choice.Choose(copies, [], copies.Width, node => RankOf(node) * 2 + (used.Contains(node.Name) ? 1 : 0), use.IsSmall);
            var areEnough = RuleOf(map, nodes, needed);
            if (!areEnough(nodes.Where(node => RankOf(map[node]) < 3)))
            {
                var asked = nodes.Concat(map.Nodes.Where(IsDownToHeadroom).Select(node => node.Name));
                var refusal = areEnough(asked.Where(node => map[node].Answers)) ? StoreOutcome.NoSpace : StoreOutcome.Unavailable;
                return (trays.Count == 0 ? refusal : StoreOutcome.Ok, trays);
            }

            used.UnionWith([.. nodes, .. otherTier]);
            trays.Add(Create(first with { Number = first.Number + (uint)trays.Count }, use, map, nodes, areEnough));
        }

        return (StoreOutcome.Ok, trays);
    }

    // A node that is down or full is owed its copies. That is better than a tray with fewer nodes, which would have to move later.
    private static int? RankOf(NodeFacts node) =>
        node.Presence == Presence.Gone || IsDownToHeadroom(node) ? null
        : node.Presence == Presence.Down ? 4
        : node.FreeBytes < SliceLimits.BytesMax ? 3
        : !node.Stays ? 2
        : node.Presence == Presence.Slow ? 1
        : 0;

    // Unlike a full node, it would not refuse the slices.
    private static bool IsDownToHeadroom(NodeFacts node) => node is { IsFastTier: true, Answers: true, FreeBytes: < SliceLimits.BytesMax };

    // W copies on one host would be lost together. With two hosts only, a write cannot wait for both.
    private static Func<IEnumerable<string>, bool> RuleOf(NodeMap map, List<string> nodes, int needed)
    {
        var domains = Math.Min(Math.Min(needed, map.DomainSizes.Count - 1), nodes.DistinctBy(map.DomainOf).Count());
        if (nodes.DistinctBy(map.DomainOf).Count() == nodes.Count || domains <= 1) return holders => holders.Count() >= needed;

        return holders => holders.ToList() is var all && all.Count >= needed && all.DistinctBy(map.DomainOf).Count() >= domains;
    }

    private OpenTray Create(TrayId id, TrayUse use, NodeMap map, List<string> nodes, Func<IEnumerable<string>, bool> areEnough)
    {
        var smallest = nodes.Select(node => map[node]).Where(node => node.Answers).Min(node => node.UsedBytes + node.FreeBytes);
        var tray = new Tray(id, time.GetUtcNow().ToUnixTimeSeconds(), [.. nodes.Select(Shard.FirstCopy)])
        {
            Class = use.Class,
            IsSmall = use.IsSmall,
        };
        var bytesMax = Math.Min(trayBytesMax, Math.Max(SliceLimits.BytesMax, smallest / NodeShare));
        return new OpenTray(tray, new SliceNodes(tray, peers.Find) { AreEnough = areEnough }, bytesMax)
        {
            IsTiered = map.Nodes.Any(node => node.IsFastTier),
            IsDegraded = nodes.Exists(node => RankOf(map[node]) != 0),
        };
    }
}
