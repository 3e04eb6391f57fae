using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Machines.Members;

internal enum PlacementAction
{
    /// <summary>The members are as they should be, or are being changed to that.</summary>
    None,

    /// <summary>The members should change, but cannot now.</summary>
    Wait,

    Change,

    /// <summary>The automatic change in progress cannot succeed.</summary>
    Cancel,
}

/// <summary>What the owner of a volume does next about its members.</summary>
/// <param name="Members">The members that the volume has after the step, and after the change in progress if that continues.</param>
/// <param name="Reason">Why it waits or cancels.</param>
internal sealed record PlacementStep(PlacementAction Action, IReadOnlyList<VolumeMember> Members, string Reason = "");

/// <summary>Decides the next step from the records alone, so that any later owner decides the same (ADR 39).</summary>
/// <param name="up">The nodes that respond to the owner of the volume.</param>
internal sealed class PlacementRule(MachineView view, IReadOnlySet<string> up)
{
    private readonly MemberChoice _choice = new(view, up);

    public PlacementStep Next(VolumeRecord volume)
    {
        if (view.Machines.Count == 0 || volume.Layout is not null) return new(PlacementAction.None, volume.Members);
        if ((volume.NewMembers ?? volume.WantedMembers) is not { } target) return Begin(volume);
        if (!volume.IsAutomatic) return new(PlacementAction.Wait, target, "an administrator is changing its nodes");

        return FindObstacle(volume, target) is { } obstacle
            ? new(PlacementAction.Cancel, volume.Members, obstacle)
            : new(PlacementAction.None, target);
    }

    private static IEnumerable<string> NodesOf(IEnumerable<VolumeMember> members) => members.Select(member => member.NodeId);

    private PlacementStep Begin(VolumeRecord volume)
    {
        var target = _choice.Choose(volume.Members, _choice.SparesOf(volume).Where(view.IsAvailable));
        var leaving = NodesOf(volume.Members).Where(_choice.IsLeaving).ToList();
        var joining = NodesOf(target).Except(NodesOf(volume.Members)).ToList();
        if (leaving.Count == 0 && joining.Count == 0) return new(PlacementAction.None, volume.Members);

        var down = NodesOf(target).Except(joining).Except(up).ToList();
        var reason = (leaving.Any(up.Contains) ? FindAbsentSpare(volume, target) : null)
            ?? (target.Count == 0 ? "no other machine can store its files" : null);

        // Spreading can wait for all nodes. The replacement of a node needs only enough of them.
        if (down.Count > 0 && (leaving.Count == 0 || !IsWritable(target, down))) reason ??= DescribeDown(down[0]);
        return reason is null ? new(PlacementAction.Change, target) : new(PlacementAction.Wait, volume.Members, reason);
    }

    // A copy that works is not given up while a machine that could take it over is merely restarting.
    private string? FindAbsentSpare(VolumeRecord volume, IReadOnlyList<VolumeMember> target)
    {
        var ideal = _choice.Choose(volume.Members, _choice.SparesOf(volume));
        if (_choice.CountMachines(ideal) <= _choice.CountMachines(target)) return null;

        var absent = NodesOf(ideal).Except(NodesOf(volume.Members)).Select(view.MachineOf).First(machine => !view.IsAvailable(machine!))!;
        return $"machine {absent.Name}, which is to take a copy, is {(absent.Maintenance ? "in maintenance" : "offline")}";
    }

    private string? FindObstacle(VolumeRecord volume, IReadOnlyList<VolumeMember> target)
    {
        foreach (var node in NodesOf(target))
        {
            var machine = view.MachineOf(node);
            if (_choice.IsLeaving(node)) return $"machine {machine?.Name ?? node} is being removed";
            if (!up.Contains(node) && !NodesOf(volume.Members).Contains(node) && !view.Online.Contains(machine!.Name))
                return DescribeDown(node);
        }

        // Clients wait while the new members lack a majority, although the old ones alone could serve them.
        var stops = volume.IsJoint && !volume.IsHeldByMajorities(up.Contains) && volume.Unchanged().IsHeldByMajorities(up.Contains);
        return stops ? DescribeDown(NodesOf(target).Except(up).First()) : null;
    }

    private static bool IsWritable(IReadOnlyList<VolumeMember> members, List<string> down)
    {
        var data = members.Where(member => !member.Witness).ToList();
        return members.Count - down.Count >= QuorumRule.Majority(members.Count)
            && NodesOf(data).Except(down).Count() >= QuorumRule.SliceCopies(members.Count, data.Count);
    }

    private string DescribeDown(string node) =>
        view.MachineOf(node) is { Nodes.Count: 1 } machine ? $"machine {machine.Name} is offline" : $"node {node} is offline";
}
