using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Turns each count of the trays into a <see cref="LayoutStatus"/>.</summary>
/// <remarks>One loop.</remarks>
internal sealed class LayoutProgress(TimeProvider time)
{
    private static readonly TimeSpan RateWindow = TimeSpan.FromSeconds(10);

    private readonly Queue<(long At, long Bytes)> _moved = new();
    private LayoutWork? _work;

    public static LayoutStatus Describe(VolumeRecord record, NodeMap map, TrayCensus census)
    {
        var (layout, voters) = (record.Layout!, record.Members.Select(member => member.NodeId).ToList());
        var places = map.Nodes.Where(node => node.Stays && census.IsWhole(node.Name)).GroupBy(node => map.DomainOf(node.Name))
            .SelectMany(domain => domain.Take(map.PerDomainMax(layout.Protection.AsCopies)).Select((node, at) => (node.Name, at)));
        var limiting = Tiers.FindLimitingHosts(map, layout.Protection);
        return new LayoutStatus
        {
            Layout = layout,
            CopiedBytes = census.CopiedBytes,
            CodedBytes = census.CodedBytes,
            DiskBytes = census.DiskBytes,
            Domain = map.Domain,
            Survives = census.Survives
                ?? map.Survives(places.OrderBy(place => place.at).Take(layout.Protection.AsCopies.Width).Select(place => place.Name), 1),
            NeedsAbsentNodes = census.NeedsAbsentNodes,
            JournalSurvives = map.Survives(voters.Where(node => map[node].Answers), QuorumRule.Majority(voters.Count)),
            LimitingHosts = limiting,
            Warnings = [.. Warn(layout, map), .. limiting.Select(host => $"{host} has no spinning disk, and limits the volume: add one")],
            Nodes =
            [
                .. map.Nodes.Select(node => new StorageStanding(
                    node, voters.Contains(node.Name), census.TraysOn(node.Name), !census.IsWhole(node.Name))),
            ],
        };
    }

    /// <param name="due">The most urgent reason, and its bytes.</param>
    /// <param name="movedBytes">Since the owner began.</param>
    public LayoutWork? Follow((MoveReason Reason, long Bytes)? due, long movedBytes, string waits)
    {
        if (due is not var (reason, left))
        {
            _moved.Clear();
            return _work = null;
        }

        _moved.Enqueue((time.GetTimestamp(), movedBytes));
        while (_moved.Count > 2 && time.GetElapsedTime(_moved.Peek().At) > RateWindow) _moved.Dequeue();
        var (at, bytes) = _moved.Peek();
        var rate = (movedBytes - bytes) / Math.Max(0.001, time.GetElapsedTime(at).TotalSeconds);
        return _work = new LayoutWork(reason, left, Math.Max(left, _work?.Reason == reason ? _work.BytesTotal : 0), rate, waits);
    }

    private static IEnumerable<string> Warn(VolumeLayout layout, NodeMap map)
    {
        var protection = layout.FindWidest();
        if (StorageSurvey.CountAway(map) > layout.Protection.Spares)
        {
            yield return $"{map.Nodes.Count(node => node.Presence == Presence.Down)} of {map.Nodes.Count} nodes are away: "
                + "nothing is rebuilt until they return or are said to be lost";
        }

        var (perDomain, unit) = (map.PerDomainMax(protection), LayoutRules.NameOf(map.Domain));
        var spare = map.Places(perDomain) - protection.Width;
        if (spare < 0)
            yield return $"protection {protection} needs {protection.Width} nodes, and {map.Places(perDomain)} are left: add a node";
        else if (protection.IsCoded && spare < Math.Min(perDomain, map.DomainSizes.Max()))
            yield return $"with {map.DomainSizes.Count} {unit}s, none is left to rebuild {protection} on when one is lost";
        if (map.Domain == FailureDomain.Node) yield return LayoutStatus.OneDisk;
        if (map is { Domain: FailureDomain.Disk, DomainSizes.Count: 2 }) yield return "to survive the loss of any disk, add a third";
    }
}
