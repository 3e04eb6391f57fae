using Gateway.Cluster.Reports;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Builds the list of the machines.</summary>
internal sealed class MachineListing(MachineSurvey survey)
{
    /// <param name="own">The name of the machine that reports.</param>
    public MachineList List(string own)
    {
        var tolerance = new MachineTolerance(survey);
        return new MachineList(
            tolerance.Describe(), tolerance.Failures, IsJoined: true,
            [.. survey.View.Machines.Select(machine => Describe(machine) with { IsReporting = machine.Name == own })])
        {
            Vital = tolerance.Vital,
        };
    }

    /// <summary>The list for <c>nasgate up</c> before its first <c>invite</c>.</summary>
    public static MachineList ListAlone(string name, string address, IReadOnlyList<VolumeReport> volumes) => new(
        MachineTolerance.Alone, 0, IsJoined: false,
        [
            new MachineReport
            {
                Name = name,
                Address = address,
                State = "member",
                IsUp = true,
                IsReporting = true,
                Role = "data",
                Etcd = "none",
                Serves = [.. volumes.Where(volume => volume.Role == "owner").Select(volume => volume.Name)],
                Copies = [.. volumes.SelectMany(volume => volume.Nodes, (volume, node) => CopyOf(volume, node, node.Role == "learner"))],
            },
        ]);

    private static CopyReport CopyOf(VolumeReport volume, NodeReport node, bool joins) => new(
        volume.Name, node.Id,
        volume.Role != "owner" ? "unknown"
        : node.State != "up" ? node.State
        : IsLeaving(volume, node) ? "leaving"
        : joins || node.OwedSlices > 0 || node.IsUnchecked || volume.Lags(node) ? "copying"
        : "caughtUp");

    private static bool IsLeaving(VolumeReport volume, NodeReport node) => volume.Layout is { } layout
        ? layout.Nodes.Any(stored => stored.Id == node.Id && stored.State != "active")
        : volume.Change?.Members.Contains(node.Id) == false;

    private static string NameOf(Enum value) => value.ToString().ToLowerInvariant();

    private MachineReport Describe(MachineRecord machine) => new()
    {
        Name = machine.Name,
        Address = machine.Address,
        State = NameOf(machine.State),
        IsUp = survey.IsUp(machine),
        IsInMaintenance = machine.Maintenance,
        Role = machine.Witness ? "witness" : "data",
        Etcd = survey.Etcd.Leader == machine.Name ? "leader" : NameOf(survey.Etcd.RoleOf(machine.Name)),
        Serves = [.. VolumesServedBy(machine)],
        Copies =
        [
            .. from volume in survey.Reports
               from node in volume.Nodes
               where machine.Nodes.Any(own => own.Name == node.Id)
               let record = survey.View.Volumes.GetValueOrDefault(volume.Name)
               select CopyOf(volume, node, record?.Layout is null && record?.Members.Any(member => member.NodeId == node.Id) != true),
        ],
        Problem = MachineProblem.Of(survey, machine) ?? "",
        Waits = machine.State switch
        {
            MachineState.Joining => "it has not started: run nasgate join on it again, or remove it",
            MachineState.Leaving => DescribeRemoval(machine),
            _ => "",
        },
    };

    private IEnumerable<string> VolumesServedBy(MachineRecord machine) =>
        survey.Reports.Where(volume => (volume.Role == "owner" ? volume.Gateway : volume.Owner) == machine.Name).Select(one => one.Name);

    private string DescribeRemoval(MachineRecord machine)
    {
        if (survey.VolumesOn(machine).FirstOrDefault() is { } volume)
        {
            var step = survey.NextStepOf(volume);
            return survey.OwnerReportOf(volume) is null ? $"volume {volume} has no owner at the moment"
                : survey.OwnerReportOf(volume)!.Layout is { } layout
                    ? $"volume {volume} {(layout.Work is { Waits.Length: > 0 } work ? $"waits: {work.Waits}" : "is being moved")}"
                : step.Reason.Length > 0 ? $"volume {volume} waits: {step.Reason}"
                : $"volume {volume} is moving to {string.Join(", ", step.Members.Select(member => member.NodeId))}";
        }

        return VolumesServedBy(machine).FirstOrDefault() is { } served ? $"it still serves volume {served}"
            : MachineRemoval.IsOutOfEtcd(survey.Etcd, machine.Name) ? "its certificates are being revoked"
            : "it is leaving etcd, which needs a majority of the other voters";
    }
}
