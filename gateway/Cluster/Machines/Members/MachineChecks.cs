using Gateway.Cluster.Machines.Etcd;
using Gateway.Cluster.Reports;
using Gateway.Replication.Quorum;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Decides whether the cluster can do without a machine, for a while or permanently.</summary>
internal sealed class MachineChecks(MachineSurvey survey)
{
    private MachineView View => survey.View;

    /// <summary>Machines that are in maintenance already count as switched off.</summary>
    /// <exception cref="OperationException">The drive would stop if the machine were switched off.</exception>
    public void RequireSurvivalWithout(MachineRecord machine)
    {
        if (survey.Unreported is { } volume)
            throw OperationException.Conflict($"the state of volume {volume} is unknown, because no owner reports it", "try again");

        var resting = View.Machines.Where(other => other.Maintenance && other.Name != machine.Name).Select(other => other.Name).ToList();
        if (new MachineTolerance(survey).FindStopWithout([machine.Name, .. resting]) is not { } stop) return;

        throw OperationException.Conflict(
            $"files would be unavailable without {machine.Name}: {stop}",
            resting.Count > 0 ? $"end the maintenance of {resting[0]} first" : "see nasgate machine list");
    }

    /// <exception cref="OperationException">Data or a majority would be lost, or the removal could not finish.</exception>
    public RemovalPlan PlanRemoval(MachineRecord machine)
    {
        // A machine whose presence has not expired yet may be known to be offline.
        var leaving = View with
        {
            Machines = [.. View.Machines.Select(other => other.Name == machine.Name ? other with { State = MachineState.Leaving } : other)],
            Online = View.Machines.Where(survey.IsUp).Select(other => other.Name).ToHashSet(),
        };
        var staying = leaving.Machines.Where(other => other.State == MachineState.Member).ToList();
        if (staying.All(other => other.Witness)) throw Refuse(machine, "no other machine stores files", "add one first: nasgate invite");
        if (!staying.Any(other => !other.Witness && survey.IsUp(other))) throw Refuse(machine, "no other gateway is running");

        var volumes = new Dictionary<string, VolumeRecord>(View.Volumes);
        var moves = new List<string>();
        foreach (var volume in survey.VolumesOn(machine))
        {
            var members = PlanMove(machine, leaving, volume);
            if (volumes[volume].Layout is not null)
            {
                volumes[volume] = SpreadRemoval.Plan(survey, machine, leaving, volume);
                moves.Add(volumes[volume].Layout is { } layout && layout.Nodes.Count < layout.FindWidest().Width
                    ? $"Volume {volume} continues without its full protection, until a machine joins."
                    : $"Volume {volume} moves its content to its other nodes.");
                continue;
            }

            volumes[volume] = volumes[volume] with { Members = members, NewMembers = null, WantedMembers = null, IsAutomatic = false };
            moves.Add(DescribeMove(volume, members));
        }

        var after = new MachineView(staying, leaving.Online, volumes);
        return new RemovalPlan(moves, new MachineTolerance(new MachineSurvey(after, [], PlanEtcd(machine, after))).Describe());
    }

    public static OperationException Refuse(MachineRecord machine, string why, string hint = "start the machines that are offline") =>
        OperationException.Conflict($"cannot remove {machine.Name}: {why}", hint);

    private IReadOnlyList<VolumeMember> PlanMove(MachineRecord machine, MachineView leaving, string volume)
    {
        // While a majority of the nodes is up, every slice is on one of them or in the journal (ADR 18).
        var (record, up) = (View.Volumes[volume], survey.UpNodesOf(volume));
        if (survey.OwnerReportOf(volume) is null || !record.Unchanged().IsHeldByMajorities(up.Contains))
        {
            throw Refuse(
                machine, $"volume {volume} is not being served",
                "start the machines that are offline; if they are permanently lost, see nasgate recover");
        }

        if ((record.IsJoint || record.WantedMembers is not null) && !record.IsAutomatic)
            throw Refuse(machine, $"the nodes of volume {volume} are being changed", "wait for that, or end it: nasgate node cancel");

        var step = new PlacementRule(leaving, up).Next(record with { NewMembers = null, WantedMembers = null });
        return step.Action == PlacementAction.Wait && record.Members.Any(member => machine.Nodes.Any(node => node.Name == member.NodeId))
            ? throw Refuse(machine, step.Reason, "make that one available, or remove it first")
            : step.Members;
    }

    private string DescribeMove(string volume, IReadOnlyList<VolumeMember> members)
    {
        var data = members.Where(member => !member.Witness).Select(member => View.MachineOf(member.NodeId)?.Name ?? member.NodeId)
            .Distinct().Order(StringComparer.Ordinal).ToList();
        return $"Volume {volume} will be stored on {string.Join(", ", data)}{(data.Count == 1 ? " only" : "")}.";
    }

    // Three or five machines vote. Of two, etcd lets only those vote that the volumes need anyway.
    private EtcdReport PlanEtcd(MachineRecord machine, MachineView after)
    {
        var others = survey.Etcd.Places.Where(place => place.Role == EtcdRole.Voter && place.Machine != machine.Name).ToList();
        if (!survey.Etcd.HasQuorum) throw Refuse(machine, "etcd has no majority");
        if (others.Count > 0 && others.Count(voter => voter.IsHealthy) < QuorumRule.Majority(others.Count))
            throw Refuse(machine, "etcd would have no majority without it");

        var wanted = MembershipRule.VotersFor(after.Machines.Count);
        var voters = after.Machines.Count >= wanted
            ? after.Machines.OrderBy(one => (others.All(voter => voter.Machine != one.Name), !survey.IsUp(one))).Take(wanted)
            : after.Machines.OrderByDescending(one => one.Nodes.Sum(node => after.CountUses(node.Name))).Take(1);
        return new EtcdReport(true, [.. voters.Select(voter => new EtcdPlace(voter.Name, EtcdRole.Voter, false, survey.IsUp(voter)))]);
    }
}
