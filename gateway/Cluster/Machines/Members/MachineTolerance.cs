using Gateway.Cluster.Machines.Failures;
using Gateway.Settings;

namespace Gateway.Cluster.Machines.Members;

/// <summary>Says which machines the cluster could lose now, and what would improve that.</summary>
internal sealed class MachineTolerance
{
    public const string Alone = "1 machine: its loss makes files unavailable. Add another: nasgate invite";

    private readonly MachineSurvey _survey;
    private readonly ClusterFacts _facts;
    private readonly FailureRule _rule;
    private readonly List<MachineRecord> _machines;
    private int? _failures;

    public MachineTolerance(MachineSurvey survey)
    {
        _survey = survey;
        _facts = new MachineFacts(survey).Read();
        _rule = new FailureRule(_facts);
        _machines = [.. survey.View.Machines.Where(machine => machine.State != MachineState.Joining)];
    }

    /// <summary>How many more machines may fail, whichever they are.</summary>
    public int Failures => _failures ??= _survey.Unreported is null ? _rule.CountFailures() : 0;

    /// <summary>The machines of which the loss of any one makes files unavailable. All that run, if nothing can be promised.</summary>
    public IReadOnlyList<string> Vital => field ??= _survey.Unreported is null ? _rule.FindVital() : _facts.Machines;

    public static string List(IReadOnlyList<string> names, string word) =>
        names.Count < 2 ? string.Concat(names) : $"{string.Join(", ", names.SkipLast(1))} {word} {names[^1]}";

    /// <summary>Returns why files would be unavailable without these machines and those that are offline; null if it would not.</summary>
    /// <remarks>Space is left out if it is short anyway: a full cluster must be able to get larger disks, one machine at a time.</remarks>
    public string? FindStopWithout(IReadOnlyCollection<string> lost) =>
        (_rule.FindStop() is { Cause: StopCause.Space } ? new FailureRule(_facts.WithRoom()) : _rule).FindStop(lost)?.ToString();

    public string Describe()
    {
        if (_machines.Count <= 1) return Alone;

        List<string> offline = [.. _machines.Select(machine => machine.Name).Except(_facts.Machines)];
        var count = CountText.Format(_machines.Count, "machine") + (offline.Count > 0 ? $", {List(offline, "and")} offline" : "");
        if (Failures > 0) return $"{count}: tolerates {CountText.Format(Failures, "failure")}.";

        var advice = new ToleranceAdvice(_survey, _facts);
        if (_survey.Unreported is { } volume) return $"{count}: {DescribeUnreported(volume, advice, offline)}";

        return _rule.FindStop() is { } stop
            ? $"{count}: {Describe(stop)}. {advice.For(stop)}"
            : $"{count}: the loss of {List(Vital, "or")} makes files unavailable. "
                + advice.For(Vital.Count == 0 ? null : _rule.FindStop(Vital[0]));
    }

    private string DescribeUnreported(string volume, ToleranceAdvice advice, List<string> offline)
    {
        var next = offline.Count > 0 ? $" {advice.For(null)}" : "";
        var isUnserved = _survey.Reports.Any(report => report is { Role: not "owner", Owner: null });
        return isUnserved && !_survey.Etcd.HasQuorum
                ? $"files are unavailable, unless this machine is only cut off from the others.{next} {ToleranceAdvice.Recover}"
            : isUnserved && _rule.FindStop() is { Cause: StopCause.Majority } ? $"files are unavailable.{next}"
            : $"the state of volume {volume} is unknown, because no owner reports it.{next}";
    }

    // The drive may work although nothing can be promised, as in the seconds after a takeover.
    private string Describe(Stop stop) => (stop.Cause, _survey.OwnerReportOf(stop.Volume)) switch
    {
        (StopCause.Etcd, _) when _survey.Etcd.IsFull => "etcd is full, so no volume can fail over",
        (StopCause.Etcd, _) when !_survey.Etcd.HasQuorum => "etcd has no majority, so no volume can fail over",
        (StopCause.Majority or StopCause.Gateway, _) => "files are unavailable",
        (StopCause.Nodes, _) => $"volume {stop.Volume} takes no new content",
        (StopCause.Content, { Layout: { IsCurrent: true, Survives: < 0 } }) => $"some files of volume {stop.Volume} may be unreadable",
        (StopCause.Space, { AvailableBytes: < VolumeFacts.RoomBytesMin }) => $"volume {stop.Volume} is full or nearly full",
        _ => "no failure is tolerated at the moment",
    };
}
