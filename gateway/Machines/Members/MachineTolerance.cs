using Gateway.Machines.Etcd;
using Gateway.Settings;

namespace Gateway.Machines.Members;

/// <summary>Says which machines the cluster could lose now, and what would improve that.</summary>
internal sealed class MachineTolerance
{
    public const string Alone = "1 machine: its loss stops the drive. Add another: nasgate invite";

    private readonly MachineSurvey _survey;
    private readonly List<MachineRecord> _machines;
    private readonly List<string> _offline;
    private readonly List<string> _vital;

    public MachineTolerance(MachineSurvey survey)
    {
        _survey = survey;
        _machines = [.. survey.View.Machines.Where(machine => machine.State != MachineState.Joining)];
        _offline = [.. _machines.Where(machine => !survey.IsUp(machine)).Select(machine => machine.Name)];
        _vital = [.. _machines.Select(machine => machine.Name).Except(_offline).Where(name => survey.FindStopWithout(name) is not null)];
    }

    /// <summary>How many more machines may fail, whichever they are. Never above 1, because etcd has three voters.</summary>
    public int Failures => _vital.Count == 0 && _offline.Count < _machines.Count && _survey.Unreported is null ? 1 : 0;

    public string Describe()
    {
        if (_machines.Count <= 1) return Alone;

        var count = CountText.Format(_machines.Count, "machine") + (_offline.Count > 0 ? $", {List(_offline, "and")} offline" : "");
        if (Failures > 0) return $"{count}: tolerates 1 failure.";

        if (_survey.Unreported is { } volume && _survey.FindStopWithout() is null)
            return $"{count}: the state of volume {volume} is unknown, because no owner reports it.";

        var risk = _survey.FindStopWithout() is null ? $"the loss of {List(_vital, "or")} stops the drive"
            : _survey.Etcd.HasQuorum ? "the drive is stopped"
            : "etcd has no majority, so no volume can fail over";
        return $"{count}: {risk}. {Advise()}";
    }

    private static string List(List<string> names, string word) =>
        names.Count < 2 ? string.Concat(names) : $"{string.Join(", ", names[..^1])} {word} {names[^1]}";

    private string Advise()
    {
        if (_machines.Find(machine => machine.State == MachineState.Leaving) is { } leaving) return $"{leaving.Name} is being removed.";
        if (_offline.Count > 0) return $"Start {List(_offline, "and")} again.";
        if (_machines.Count(machine => !machine.Witness) < 2) return "Add a machine that is not a witness.";
        if (_machines.Count == 2) return "Add a third; a small one will do.";

        return _survey.View.Volumes.Keys.Order(StringComparer.Ordinal).Select(AdviseOn).FirstOrDefault(advice => advice is not null)
            ?? (_survey.Etcd.Places.Count(place => place is { Role: EtcdRole.Voter, IsHealthy: true }) < 3
                ? "etcd does not have three working voters yet."
                : "See nasgate status.");
    }

    private string? AdviseOn(string volume)
    {
        var (record, step, report) = (_survey.View.Volumes[volume], _survey.NextStepOf(volume), _survey.OwnerReportOf(volume));
        if (step.Action == PlacementAction.Wait) return $"Volume {volume} waits: {step.Reason}.";
        if (report?.Nodes.FirstOrDefault(node => node.Role != "learner" && !VolumePlacement.IsUp(node.State)) is { } bad)
            return $"Node {bad.Id} of volume {volume} is {bad.State}.";
        if (record.Layout is not null) return $"See nasgate volume show {volume}.";
        if (step.Action != PlacementAction.None || record.IsAutomatic || report?.OwedSlices > 0) return $"Volume {volume} is being copied.";

        var hosts = record.Members.Select(member => _survey.View.MachineOf(member.NodeId)).ToList();
        if (hosts.Distinct().Count() >= 3 && hosts.Distinct().Count() == hosts.Count) return null;

        return _machines.Except(hosts).FirstOrDefault() is { Maintenance: true } resting
            ? $"Volume {volume} gets a copy on {resting.Name} after its maintenance."
            : $"The nodes of volume {volume} were set manually; give it one on each of three machines.";
    }
}
