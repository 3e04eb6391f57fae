using System.Collections.Immutable;

namespace Gateway.Replication.Trays;

/// <summary>Decides which shards closed trays should have (layout.md §5). One instance plans one round.</summary>
/// <param name="numberMin">The least number for a new shard.</param>
internal sealed class TrayPlan(NodeMap map, Protection protection, uint numberMin, Random random)
{
    /// <summary>A node with less free space gets nothing new.</summary>
    public const long FreeBytesMin = 8 << 20;

    /// <summary>Nodes are evenly filled while they differ by less than this part of their size.</summary>
    private const double Imbalance = 0.1;

    private readonly NodeChoice _choice = new(map, random);

    /// <summary>Bytes that the changes of this round add to each node.</summary>
    private readonly Dictionary<string, long> _planned = [];

    /// <summary>Trays of these have another protection than that of the volume.</summary>
    public IReadOnlyList<ContentClass> Classes { get; init; } = [];

    private TierMoves TierMoves => field ??= new(map, Takes, UsedOf);

    /// <summary>Why a tray should change, whether that is possible or not; null if it is as it should be.</summary>
    public MoveReason? FindReason(Tray tray, bool isCold)
    {
        if (tray.Shards.Any(shard => map[shard.Node].Presence == Presence.Gone)) return MoveReason.Rebuild;
        if (tray.Shards.Any(shard => !map[shard.Node].Stays)) return MoveReason.Drain;

        var wanted = Wanted(tray, isCold);
        if (wanted != tray.Protection) return wanted.IsCoded && !tray.Protection.IsCoded ? MoveReason.Code : MoveReason.Protect;

        var crowd = tray.Shards.CountBy(shard => map.DomainOf(shard.Node)).Max(domain => domain.Value);
        return crowd > map.PerDomainMax(wanted) || crowd > 1 && CanSeparate(tray) ? MoveReason.Protect
            : tray.Pending.IsEmpty ? null : MoveReason.Tidy;
    }

    /// <summary>Null if nothing can be done now.</summary>
    public TrayChange? Decide(Tray tray, long bytes, bool isCold, MoveReason reason)
    {
        var (wanted, present) = (Wanted(tray, isCold), tray.Protection);
        var target = wanted.DataColumns == present.DataColumns ? Repair(tray, wanted, bytes) : Replace(tray, wanted, bytes);

        // Too few nodes for another code: the present one is kept up meanwhile.
        if (target.Count == 0) target = Repair(tray, present.IsCoded ? present : wanted.AsCopies, bytes);
        return target.Count == tray.Shards.Length && target.All(tray.Shards.Contains) && tray.Pending.IsEmpty
            ? Separate(tray, bytes)
            : Note(new TrayChange(tray, [.. target.OrderBy(shard => shard.Column)], reason, bytes));
    }

    /// <summary>Moves a shard to its tier, or from a full node to an empty one. Null if the tray has none that is worth it.</summary>
    public TrayChange? Balance(Tray tray, long bytes)
    {
        if (NextNumber(tray) >= Shard.NumberMax || tray.Shards.Any(shard => map[shard.Node].Presence != Presence.Up)) return null;
        var size = bytes / tray.Protection.DataColumns;
        if ((TierMoves.Find(tray, bytes) ?? FindEmptier(tray, size)) is not var (moved, target)) return null;

        _planned[moved.Node] = _planned.GetValueOrDefault(moved.Node) - size;
        return Note(new TrayChange(
            tray, tray.Shards.Replace(moved, moved with { Node = target.Name, Number = NextNumber(tray) }), MoveReason.Balance, bytes));
    }

    /// <summary>Counts a move of an earlier round. Only the fast tier needs that: other nodes refuse what does not fit.</summary>
    public void NoteUnreported(TrayChange change)
    {
        foreach (var shard in change.Added.Where(shard => map[shard.Node].IsFastTier)) NoteAdded(shard, change.Bytes);
    }

    /// <summary>Above any fill: large trays leave an SSD first, then old ones. Null if no shard can move to its tier.</summary>
    public double? RankTierMove(Tray tray, long bytes) =>
        TierMoves.Find(tray, bytes) is null ? null : tray.IsSmall ? uint.MaxValue - tray.OpenedSecond : double.MaxValue;

    /// <summary>How full the fullest node of a tray is, from 0 to 1 at weight 1.</summary>
    public double FillOf(Tray tray) => tray.Shards.Max(shard => FillOf(map[shard.Node], 0));

    public bool IsUneven()
    {
        var fills = map.Nodes.Where(node => node is { Stays: true, Presence: Presence.Up, IsFastTier: false })
            .Select(node => FillOf(node, 0)).ToList();
        return fills.Count > 1 && fills.Max() - fills.Min() > Imbalance;
    }

    private static IEnumerable<int> ColumnsOf(Protection shape) =>
        Enumerable.Range(0, shape.Width).Select(column => shape.IsCoded ? column : 0);

    private (Shard Shard, NodeFacts Target)? FindEmptier(Tray tray, long size)
    {
        var fullest = tray.Shards.MaxBy(shard => FillOf(map[shard.Node], 0));
        var (from, others) = (map[fullest.Node], tray.Shards.Remove(fullest));
        var chosen = _choice.Choose(tray.Protection, [.. others.Select(shard => shard.Node)], 1, node =>
            !node.IsFastTier && Takes(node, size) && (node.Disk != from.Disk || node.Disk == Guid.Empty)
            && FillOf(from, 0) - FillOf(node, 0) > Imbalance && FillOf(from, -size) >= FillOf(node, size)
            && map.Survives(others.Select(shard => shard.Node).Append(node.Name), tray.Protection.DataColumns) >= SurvivesOf(tray)
                ? 0
                : null);
        return chosen is [var target] ? (fullest, map[target]) : null;
    }

    // A coded tray stays coded if the cold age is raised.
    private Protection Wanted(Tray tray, bool isCold)
    {
        var final = Classes.FirstOrDefault(own => own.Number == tray.Class)?.Protection ?? protection;
        return isCold || tray.Protection.IsCoded ? final : final.AsCopies;
    }

    // Copies from the time of fewer disks or hosts may share one, within the limit. They part when there is another.
    private bool CanSeparate(Tray tray) => !tray.Protection.IsCoded && NextNumber(tray) < Shard.NumberMax
        && tray.Shards.All(shard => map[shard.Node].Presence == Presence.Up) && map.Nodes.Any(node => TakesAlone(node, tray, 0));

    private bool TakesAlone(NodeFacts node, Tray tray, long bytes) =>
        Takes(node, bytes) && tray.Shards.All(shard => map.DomainOf(shard.Node) != map.DomainOf(node.Name));

    private TrayChange? Separate(Tray tray, long bytes)
    {
        var crowd = tray.Shards.GroupBy(shard => map.DomainOf(shard.Node)).FirstOrDefault(domain => domain.Count() > 1);
        if (crowd is null || !CanSeparate(tray)) return null;

        var leaving = crowd.MinBy(shard => map[shard.Node].FreeBytes);
        List<string> kept = [.. tray.Shards.Remove(leaving).Select(shard => shard.Node)];
        if (_choice.Choose(tray.Protection, kept, 1, node => TakesAlone(node, tray, bytes) ? 0 : null, tray.IsSmall) is not [var chosen])
            return null;

        var target = tray.Shards.Replace(leaving, leaving with { Node = chosen, Number = NextNumber(tray) });
        return Note(new TrayChange(tray, target, MoveReason.Protect, bytes));
    }

    private int SurvivesOf(Tray tray) => map.Survives(tray.Shards.Select(shard => shard.Node), tray.Protection.DataColumns);

    private uint NextNumber(Tray tray) => Math.Max(tray.NextNumber, numberMin);

    private long UsedOf(NodeFacts node) => node.UsedBytes + _planned.GetValueOrDefault(node.Name);

    // The fast tier is not balanced against the others.
    private double FillOf(NodeFacts node, long more) =>
        node.IsFastTier ? 0 : (UsedOf(node) + more) / (node.Node.Weight * Math.Max(1, node.UsedBytes + node.FreeBytes));

    private bool Takes(NodeFacts node, long bytes) =>
        node is { Stays: true, Presence: Presence.Up } && node.FreeBytes - _planned.GetValueOrDefault(node.Name) >= bytes + FreeBytesMin;

    private TrayChange Note(TrayChange change)
    {
        foreach (var shard in change.Added) NoteAdded(shard, change.Bytes);
        return change;
    }

    private void NoteAdded(Shard shard, long bytes) =>
        _planned[shard.Node] = _planned.GetValueOrDefault(shard.Node) + bytes / shard.DataColumns;

    // All shards anew; none if the nodes are too few.
    private List<Shard> Replace(Tray tray, Protection shape, long bytes)
    {
        var target = new List<Shard>();
        return Add(tray, shape, bytes, target, [.. ColumnsOf(shape)], []).Count == 0 ? target : [];
    }

    // Keeps the shards that may stay, and replaces the others where there is a node for them.
    private List<Shard> Repair(Tray tray, Protection shape, long bytes)
    {
        var (target, missing, leaving) = (new List<Shard>(), ColumnsOf(shape).ToList(), new List<Shard>());
        foreach (var shard in tray.Shards.OrderBy(shard => map[shard.Node].Presence).ThenByDescending(shard => map[shard.Node].FreeBytes))
        {
            if (map[shard.Node].Stays && IsApart(shard, target, shape) && missing.Remove(shard.Column)) target.Add(shard);
            else leaving.Add(shard);
        }

        // The columns that are gone come first, because nodes may be too few for all.
        missing = [.. missing.OrderBy(column => leaving.Exists(shard => shard.Column == column && map[shard.Node].Answers))];
        missing = Add(tray, shape, bytes, target, missing, leaving);
        foreach (var shard in leaving)
        {
            if (missing.Remove(shard.Column)) target.Add(shard);
        }

        // Fewer shards than before need an answer from all that stay.
        return target.Count < tray.Shards.Length && !target.TrueForAll(shard => map[shard.Node].Answers) ? [.. tray.Shards] : target;
    }

    /// <summary>Adds shards for the missing columns. Returns those for which there is no node.</summary>
    private List<int> Add(Tray tray, Protection shape, long bytes, List<Shard> target, List<int> missing, List<Shard> leaving)
    {
        foreach (var shard in tray.Pending)
        {
            if (shard.DataColumns == shape.DataColumns && IsFree(map[shard.Node], 0) && IsApart(shard, target, shape)
                && missing.Remove(shard.Column))
            {
                target.Add(shard);
            }
        }

        var number = NextNumber(tray);
        var count = number + shape.Width >= Shard.NumberMax ? 0 : missing.Count;
        var nodes = _choice.Choose(
            shape, target.ConvertAll(shard => shard.Node), count, node => IsFree(node, bytes / shape.DataColumns) ? 0 : null, tray.IsSmall);
        target.AddRange(nodes.Select((node, at) => new Shard(node, number + (uint)at, shape.DataColumns, missing[at])));
        return missing[nodes.Count..];

        bool IsFree(NodeFacts node, long size) => Takes(node, size) && target.Concat(leaving).All(shard => shard.Node != node.Name);
    }

    private bool IsApart(Shard shard, List<Shard> others, Protection shape) =>
        others.Count(other => map.DomainOf(other.Node) == map.DomainOf(shard.Node)) < map.PerDomainMax(shape);
}
