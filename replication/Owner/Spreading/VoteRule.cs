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
            Beside(member.NodeId, members)));
        var others = members.Where(member => member != worst).ToList();
        var goes = !map[worst.NodeId].Stays;
        if (members.Count > wanted) return others;
        if (members.Count < wanted && !goes) return Candidate(members) is { } added ? [.. members, added] : null;
        if (Candidate(others) is { } next)
            return goes || Beside(next.NodeId, others) < Beside(worst.NodeId, others) ? [.. others, next] : null;

        // Fewer voters survive fewer losses, so that takes a request, and no node that could still take the vote.
        var hasSpare = map.Nodes.Any(node => node.Stays && members.All(member => member.NodeId != node.Name));
        var isGivenUp = map[worst.NodeId].Node.State is StorageState.Leaving or StorageState.Lost;
        return isGivenUp && !hasSpare && others.Count != 0 ? others : null;

        int Beside(string node, IEnumerable<VolumeMember> voters) =>
            voters.Count(voter => map.DomainOf(voter.NodeId) == map.DomainOf(node));

        VolumeMember? Candidate(IReadOnlyList<VolumeMember> staying) => map.Nodes
            .Where(node => node is { Stays: true, Presence: Presence.Up, HasOldJournal: false })
            .Where(node => members.All(member => member.NodeId != node.Name))
            .OrderBy(node => Beside(node.Name, staying)).ThenByDescending(node => node.FreeBytes)
            .Select(node => (VolumeMember?)new VolumeMember(node.Name, 0)).FirstOrDefault();
    }
}
