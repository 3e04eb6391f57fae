using Gateway.Admin;
using Gateway.Machines.Etcd;
using Gateway.Replication.Quorum;

namespace Gateway.Machines.Members;

/// <summary>The machines, with what the owners of the volumes and etcd report about them. Immutable.</summary>
/// <param name="Reports">Only those of owners count. For other volumes, a node is assumed to be as well as its machine.</param>
internal sealed record MachineSurvey(MachineView View, IReadOnlyList<VolumeReport> Reports, EtcdReport Etcd)
{
    /// <summary>A volume that only other gateways than its owner have reported, so that the state of its copies is unknown.</summary>
    public string? Unreported => Reports.FirstOrDefault(report => report.Role != "owner")?.Name;

    /// <summary>Null if no owner has reported.</summary>
    public VolumeReport? OwnerReportOf(string volume) => Reports.FirstOrDefault(report => report.Name == volume && report.Role == "owner");

    /// <summary>The owners know sooner than the control plane, and also while that is unreachable.</summary>
    public bool IsUp(MachineRecord machine)
    {
        var nodes = Reports.Where(report => report.Role == "owner").SelectMany(report => report.Nodes)
            .Where(node => node.Role != "learner" && machine.Nodes.Any(own => own.Name == node.Id)).ToList();
        return nodes.Count > 0 ? nodes.Any(node => node.State is not ("down" or "silent")) : View.Online.Contains(machine.Name);
    }

    /// <summary>The nodes that count for a majority of the volume.</summary>
    public IReadOnlySet<string> UpNodesOf(string volume) => OwnerReportOf(volume) is { } report
        ? report.Nodes.Where(node => VolumePlacement.IsUp(node.State)).Select(node => node.Id).ToHashSet()
        : View.Machines.Where(IsUp).SelectMany(machine => machine.Nodes).Select(node => node.Name).ToHashSet();

    public PlacementStep NextStepOf(string volume) => new PlacementRule(View, UpNodesOf(volume)).Next(View.Volumes[volume]);

    /// <summary>The volumes that have a member on the machine, or are about to, in the order of their names.</summary>
    public IEnumerable<string> VolumesOn(MachineRecord machine) => View.Volumes
        .Where(volume => machine.Nodes.Any(node => MachineView.Uses(volume.Value, node.Name)))
        .Select(volume => volume.Key).Order(StringComparer.Ordinal);

    /// <summary>Returns why the drive would stop without these machines and those that are offline; null if it would not.</summary>
    public string? FindStopWithout(params IReadOnlyCollection<string> lost)
    {
        var left = View.Machines.Where(machine => IsUp(machine) && !lost.Contains(machine.Name)).ToList();
        if (!left.Any(machine => machine is { Witness: false, State: not MachineState.Joining })) return "no gateway would be left";

        foreach (var (volume, record) in View.Volumes.OrderBy(volume => volume.Key, StringComparer.Ordinal))
        {
            if (FindStopOf(volume, record, lost) is { } stop) return stop;
        }

        var voters = Etcd.Places.Where(place => place.Role == EtcdRole.Voter).ToList();
        var voting = voters.Count(voter => voter.IsHealthy && left.Any(machine => machine.Name == voter.Machine));
        return voting >= QuorumRule.Majority(voters.Count) ? null : "etcd would have no majority";
    }

    private string? FindStopOf(string volume, VolumeRecord record, IReadOnlyCollection<string> lost)
    {
        var up = UpNodesOf(volume).Where(node => !lost.Contains(View.MachineOf(node)?.Name)).ToHashSet();
        if (!record.IsHeldByMajorities(up.Contains)) return $"volume {volume} would have no majority of its nodes";

        if (record.Layout is { } layout)
        {
            var losses = layout.Nodes.Select(node => View.MachineOf(node.Name)?.Name).Intersect(lost).Count();
            var survives = OwnerReportOf(volume)?.Layout is { IsCurrent: true } report
                ? (report.Domain == "host" ? report.Survives : Math.Min(0, report.Survives))
                : layout.Protection.Spares;
            return losses <= survives ? null : $"some files of volume {volume} could not be read";
        }

        var behind = OwnerReportOf(volume)?.Nodes.Where(node => node.OwedSlices > 0).Select(node => node.Id) ?? [];
        var complete = record.Members.Where(member => !member.Witness).Select(member => member.NodeId).Except(behind);
        return complete.Any(up.Contains) ? null : $"volume {volume} would have no complete copy";
    }
}
