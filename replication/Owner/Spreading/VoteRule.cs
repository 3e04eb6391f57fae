using Gateway.Replication.Disks;
using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>Decides which storage nodes keep the journal (layout.md §7). One step at a time.</summary>
internal static class VoteRule
{
    /// <summary>The next members; null to keep the present ones.</summary>
    public static List<VolumeMember>? Decide(IReadOnlyList<VolumeMember> members, int wanted, NodeMap map)
    {
        // Fewer members may have no majority unless those that are away go first.
        var worst = members.MaxBy(member => (
            members.Count > wanted && !map[member.NodeId].Answers,
            !map[member.NodeId].Stays, map[member.NodeId].Presence == Presence.Gone, map[member.NodeId].Node.State == StorageState.Lost,
            Beside(member.NodeId, members), HasFaster(map[member.NodeId], members, map)));
        var others = members.Where(member => member != worst).ToList();
        var goes = !map[worst.NodeId].Stays;
        if (members.Count > wanted) return others;
        if (members.Count < wanted && !goes) return Candidate(members) is { } added ? [.. members, added] : null;
        if (Candidate(others) is { } next)
            return goes || CostOf(next.NodeId, others).CompareTo(CostOf(worst.NodeId, others)) < 0 ? [.. others, next] : null;

        // Fewer voters survive fewer losses, so that takes a request, and no node that could still take the vote.
        var hasSpare = map.Nodes.Any(node => node.Stays && members.All(member => member.NodeId != node.Name));
        var isGivenUp = map[worst.NodeId].Node.State is StorageState.Leaving or StorageState.Lost;
        return isGivenUp && !hasSpare && others.Count != 0 ? others : null;

        int Beside(string node, IEnumerable<VolumeMember> voters) =>
            voters.Count(voter => map.DomainOf(voter.NodeId) == map.DomainOf(node));

        (int, bool) CostOf(string node, IEnumerable<VolumeMember> voters) => (Beside(node, voters), HasFaster(map[node], members, map));

        VolumeMember? Candidate(IReadOnlyList<VolumeMember> staying) => map.Nodes.Where(node => MayJoin(node, members))
            .OrderBy(node => CostOf(node.Name, staying)).ThenBy(node => node.Node.Kind == DiskKind.Hdd)
            .ThenByDescending(node => node.FreeBytes)
            .Select(node => (VolumeMember?)new VolumeMember(node.Name, 0)).FirstOrDefault();
    }

    private static bool MayJoin(NodeFacts node, IReadOnlyList<VolumeMember> members) =>
        node is { Stays: true, Presence: Presence.Up, HasOldJournal: false } && members.All(member => member.NodeId != node.Name);

    // An SSD of the same host could vote in its place.
    private static bool HasFaster(NodeFacts node, IReadOnlyList<VolumeMember> members, NodeMap map) => node.Node.Kind == DiskKind.Hdd
        && map.Nodes.Any(other =>
            other is { IsFastTier: true, HeadroomBytes: > 0 } && other.Node.Location == node.Node.Location && MayJoin(other, members));
}
