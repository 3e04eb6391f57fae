using Gateway.Replication.Quorum;
using Gateway.Replication.Trays;

namespace Gateway.Cluster.Machines.Failures;

/// <summary>
/// The one place that decides whether the drive goes on after a failure. Every number, name and reason that is shown about tolerated
/// failures follows from <see cref="FindStop"/>. What is not known to work counts as lost, so it never promises too much.
/// </summary>
internal sealed class FailureRule(ClusterFacts facts)
{
    /// <summary>The most sets of one size that are tried: all pairs of 100. Beyond that, the smaller number is the answer.</summary>
    private const int SetsMax = 5000;

    private readonly Dictionary<string, NodeMap> _maps = facts.Volumes.Where(volume => volume.Record.Layout is not null).ToDictionary(
        volume => volume.Name, volume => new NodeMap([.. volume.Record.Layout!.Nodes.Select(node => new NodeFacts(node, Presence.Up))]));

    /// <summary>Why the drive would not go on reading and writing without these machines; null if it would.</summary>
    public Stop? FindStop(params IReadOnlyCollection<string> lost)
    {
        foreach (var volume in facts.Volumes)
        {
            if (FindCause(volume, lost) is { } cause) return new Stop(cause, volume.Name);
        }

        // An owner goes on without etcd, but only until it restarts.
        return facts.Etcd is { } etcd && etcd.Working.Count(machine => !lost.Contains(machine)) < QuorumRule.Majority(etcd.Voters)
            ? new Stop(StopCause.Etcd)
            : null;
    }

    /// <summary>The machines of which the loss of any one would stop the drive.</summary>
    public List<string> FindVital() => [.. facts.Machines.Where(machine => FindStop(machine) is not null)];

    /// <summary>How many machines may fail, whichever they are.</summary>
    /// <param name="countMax">The search ends at this number.</param>
    public int CountFailures(int countMax = int.MaxValue)
    {
        if (FindStop() is not null) return 0;

        var (machines, failures) = (facts.Machines.Count, 0);
        for (long sets = machines; failures < Math.Min(countMax, machines - 1) && sets <= SetsMax; failures++)
        {
            if (!SurvivesAny([], failures + 1, 0)) break;
            sets = sets * (machines - failures - 1) / (failures + 2);
        }

        return failures;
    }

    private static bool IsMajority(VolumeFacts volume, IEnumerable<CopyFacts> copies) =>
        volume.Record.IsHeldByMajorities(node => copies.Any(copy => copy.Node == node));

    // The rule of TrayOpening: a tray has only so many copies in one domain, and a write waits for copies in several domains.
    private static bool TakesCopies(VolumeFacts volume, NodeMap map, IEnumerable<CopyFacts> copies)
    {
        var sizes = copies.Where(copy => map[copy.Node] is { Presence: Presence.Up, Node.State: not StorageState.Lost })
            .CountBy(copy => map.DomainOf(copy.Node)).Select(domain => domain.Value).ToList();
        return ProtectionsOf(volume).All(protection =>
        {
            var (needed, perDomain) = (protection.CopiesNeeded(volume.Record.Members.Count), map.PerDomainMax(protection.AsCopies));
            return sizes.Sum(size => Math.Min(size, perDomain)) >= needed && sizes.Count >= Math.Min(needed, map.DomainSizes.Count - 1);
        });
    }

    private static IEnumerable<Protection> ProtectionsOf(VolumeFacts volume) =>
        volume.Record.Layout!.Classes.Select(own => own.Protection).Append(volume.Record.Layout.Protection);

    private static StopCause? FindCauseInCopies(VolumeFacts volume, List<CopyFacts> copies)
    {
        var data = copies.FindAll(copy => volume.Record.Members.Any(member => member.NodeId == copy.Node && !member.Witness));
        if (!data.Exists(copy => copy.IsComplete)) return StopCause.Copy;

        // Without a witness, the majority for the journal is enough for slices too. With one, a slice needs one data node.
        return data.Exists(copy => copy.HasRoom) ? null : StopCause.Space;
    }

    private static StopCause? FindCauseInTrays(VolumeFacts volume, NodeMap map, List<CopyFacts> copies)
    {
        // The count is some seconds old. A node may have been lost since, and newer content has only the volume's protection.
        var gone = volume.Counted.Except(copies.Where(copy => copy.IsComplete).Select(copy => copy.Node));
        var losses = gone.DistinctBy(map.DomainOf).Count();
        return losses > volume.Survives || losses > ProtectionsOf(volume).Min(protection => protection.Spares) ? StopCause.Content
            : !TakesCopies(volume, map, copies) ? StopCause.Nodes
            : !TakesCopies(volume, map, copies.Where(copy => copy.HasRoom)) ? StopCause.Space
            : null;
    }

    private bool SurvivesAny(List<string> lost, int count, int from)
    {
        if (lost.Count == count) return FindStop(lost) is null;

        for (var at = from; at < facts.Machines.Count; at++)
        {
            if (!SurvivesAny([.. lost, facts.Machines[at]], count, at + 1)) return false;
        }

        return true;
    }

    private StopCause? FindCause(VolumeFacts volume, IReadOnlyCollection<string> lost)
    {
        var left = volume.Copies.Where(copy => !lost.Contains(copy.Machine)).ToList();
        if (volume.Owner is { } owner && !lost.Contains(owner)) return FindCause(volume, left);

        var standbys = volume.Standbys.Where(standby => !lost.Contains(standby.Machine)).ToList();
        return !standbys.Exists(standby => standby.IsAble) ? StopCause.Gateway
            : FindCause(volume, left) ?? (IsTakenOver(volume, standbys, left) ? null : StopCause.Links);
    }

    // Any standby that reaches a majority may take over and keep the volume, also with nodes that the owner cannot vouch for.
    private bool IsTakenOver(VolumeFacts volume, List<StandbyFacts> standbys, List<CopyFacts> left)
    {
        var gone = volume.Copies.Except(left).Select(copy => copy.Node).ToList();
        var taking = standbys.FindAll(standby => volume.Record.IsHeldByMajorities(node => !gone.Contains(node) && standby.Reaches(node)));
        return taking.Exists(standby => standby.IsAble) && taking.Select(standby => left.FindAll(copy => standby.Reaches(copy.Node)))
            .All(reached => reached.Count == left.Count || FindCause(volume, reached) is null);
    }

    private StopCause? FindCause(VolumeFacts volume, List<CopyFacts> copies)
    {
        if (!IsMajority(volume, copies)) return StopCause.Majority;

        var map = _maps.GetValueOrDefault(volume.Name);
        var content = map is null ? FindCauseInCopies(volume, copies) : FindCauseInTrays(volume, map, copies);
        return content ?? (!volume.HasRoom || !IsMajority(volume, copies.Where(copy => copy.HasRoom)) ? StopCause.Space
            : !IsMajority(volume, copies.Where(copy => copy is { HasRoom: true, IsCurrent: true })) ? StopCause.Journal
            : null);
    }
}
