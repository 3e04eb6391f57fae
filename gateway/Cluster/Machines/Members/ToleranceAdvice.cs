using Gateway.Cluster.Machines.Failures;

namespace Gateway.Cluster.Machines.Members;

/// <summary>The next step for a cluster that tolerates no failure.</summary>
internal sealed class ToleranceAdvice(MachineSurvey survey, ClusterFacts facts)
{
    public const string Recover = "If most machines are permanently lost, stop this one and run nasgate recover";

    private readonly List<MachineRecord> _machines = [.. survey.View.Machines.Where(machine => machine.State != MachineState.Joining)];

    /// <param name="stop">What happens now, or after the loss of the first machine that the drive depends on.</param>
    public string For(Stop? stop) => AdviseOnMachines() ?? AdviseOn(stop)
        ?? survey.View.Volumes.Keys.Order(StringComparer.Ordinal).Select(AdviseOnNodes).FirstOrDefault(advice => advice is not null)
        ?? AdviseOnEtcd();

    private string? AdviseOnMachines()
    {
        if (_machines.Find(machine => machine.State == MachineState.Leaving) is { } leaving) return $"{leaving.Name} is being removed.";

        List<string> offline = [.. _machines.Where(one => !survey.IsExpired(one)).Select(one => one.Name).Except(facts.Machines)];
        if (offline.Count > 0) return $"Start {MachineTolerance.List(offline, "and")} again.{AdviseReplacement(offline)}";
        if (_machines.Select(machine => MachineProblem.Of(survey, machine)).FirstOrDefault(one => one is not null) is { } problem)
            return problem;

        // A spread volume cannot use a witness.
        var dataMachinesMin = survey.View.Volumes.Values.Any(volume => volume.Layout is not null) ? 3 : 2;
        if (_machines.Count(machine => !machine.Witness) < dataMachinesMin) return "Add a machine that is not a witness.";
        return _machines.Count == 2 ? "Add a third; a small one will do." : null;
    }

    // A removal needs a majority. With a spare machine first, the cluster does not shrink to two.
    private string AdviseReplacement(List<string> offline) =>
        offline is not [var name] || _machines.Count < 3 || !survey.Etcd.HasQuorum || survey.View.Find(name)!.Maintenance ? ""
        : $" If it is dead, {(_machines.Count == 3 ? "add a machine with nasgate invite, then " : "")}run nasgate machine remove {name}.";

    private string? AdviseOn(Stop? stop)
    {
        if (facts.Volumes.FirstOrDefault(volume => volume.Name == stop?.Volume) is not { } volume) return null;

        var machines = new MachineFacts(survey);
        var advice = stop!.Cause switch
        {
            StopCause.Gateway =>
                from machine in machines.Gateways
                let obstacle = machines.FindObstacle(machine, volume.Name)
                where obstacle is not null
                select $"Gateway {machine.Name} {PlainText.Of(obstacle)}.",
            StopCause.Links =>
                from standby in volume.Standbys
                from copy in volume.Copies
                where !standby.Reaches(copy.Node)
                select $"{standby.Machine} cannot reach {copy.Machine}: check the network between them.",
            StopCause.Space => AdviseOnSpace(volume),
            StopCause.Journal =>
                volume.Copies.Where(copy => !copy.IsCurrent).Select(copy => $"Node {copy.Node} of volume {volume.Name} is catching up."),
            StopCause.Copy or StopCause.Content when volume.Copies.Any(copy => !copy.IsComplete) =>
                [$"Volume {volume.Name} is being copied."],
            _ => [],
        };
        return advice.FirstOrDefault();
    }

    private IEnumerable<string> AdviseOnSpace(VolumeFacts volume) => volume.Copies.Where(copy => !copy.HasRoom)
        .Select(copy => survey.OwnerReportOf(volume.Name)!.Nodes.First(node => node.Id == copy.Node).IsUnchecked
            ? $"Node {copy.Node} of volume {volume.Name} is catching up."
            : $"The {MachineProblem.DiskOf(survey.View, copy.Node)} is nearly full.")
        .Append("Delete files, or add a disk.");

    private string? AdviseOnNodes(string volume)
    {
        var (record, step, report) = (survey.View.Volumes[volume], survey.NextStepOf(volume), survey.OwnerReportOf(volume));
        if (report?.Nodes.FirstOrDefault(node => node.Role != "learner" && !VolumePlacement.IsUp(node.State)) is { } bad)
            return $"Node {bad.Id} of volume {volume} is {bad.State}.";
        if (step.Action == PlacementAction.Wait) return $"Volume {volume} waits: {step.Reason}.";
        if (record.Layout is not null) return HasTooFewVoters ? null : $"See nasgate volume show {volume}.";
        if (step.Action != PlacementAction.None || record.IsAutomatic || report?.OwedSlices > 0) return $"Volume {volume} is being copied.";

        return AdviseOnHosts(volume, [.. record.Members.Select(member => survey.View.MachineOf(member.NodeId))]);
    }

    private string? AdviseOnHosts(string volume, List<MachineRecord?> hosts)
    {
        if (hosts.Distinct().Count() >= 3 && hosts.Distinct().Count() == hosts.Count) return null;

        return _machines.Except(hosts).FirstOrDefault() is { Maintenance: true } resting
            ? $"Volume {volume} gets a copy on {resting.Name} after its maintenance."
            : $"The nodes of volume {volume} were set manually; give it one on each of three machines.";
    }

    private bool HasTooFewVoters => facts.Etcd!.Working.Count < 3;

    private string AdviseOnEtcd() => survey.Etcd.IsFull ? "See nasgate alert list."
        : HasTooFewVoters ? "etcd does not have three working voters yet; that may take a minute."
        : "See nasgate status.";
}
