using Gateway.Replication.Owner;
using Gateway.Replication.Owner.Members;
using Gateway.Replication.Owner.Spreading;
using Gateway.Replication.Store;
using Riok.Mapperly.Abstractions;

namespace Gateway.Cluster.Reports;

/// <summary>
/// Builds the reports that scripts read from the status of a volume. Members of the same name are mapped by the generated part. The build
/// fails when a report has a member that nothing is mapped to.
/// </summary>
[Mapper(RequiredMappingStrategy = RequiredMappingStrategy.Target)]
internal static partial class StatusMapping
{
    [MapProperty(nameof(VolumeStatus.Volume), nameof(VolumeReport.Name))]
    [MapProperty(nameof(VolumeStatus.CommitIndex), nameof(VolumeReport.CommittedIndex))]
    [MapProperty(nameof(VolumeStatus.LeaseRemaining), nameof(VolumeReport.LeaseRemainingSeconds), Use = nameof(SecondsOf))]
    [MapProperty("Space.TotalBytes", nameof(VolumeReport.TotalBytes))]
    [MapProperty("Space.AvailableBytes", nameof(VolumeReport.AvailableBytes))]
    [MapPropertyFromSource(nameof(VolumeReport.OwedSlices), Use = nameof(OwedSlicesOf))]
    [MapPropertyFromSource(nameof(VolumeReport.DamageFound), Use = nameof(DamageFoundIn))]
    [MapPropertyFromSource(nameof(VolumeReport.DamageRepaired), Use = nameof(DamageRepairedIn))]
    [MapperIgnoreTarget(nameof(VolumeReport.Address))]
    [MapperIgnoreTarget(nameof(VolumeReport.Exports))]
    [MapperIgnoreTarget(nameof(VolumeReport.ClosedExports))]
    [MapperIgnoreTarget(nameof(VolumeReport.ProtectedExports))]
    [MapperIgnoreTarget(nameof(VolumeReport.Nfs4Exports))]
    [MapperIgnoreTarget(nameof(VolumeReport.HasPortmap))]
    [MapperIgnoreTarget(nameof(VolumeReport.IsStopped))]
    [MapperIgnoreTarget(nameof(VolumeReport.Obstacle))]
    public static partial VolumeReport ToReport(this VolumeStatus status);

    [MapProperty(nameof(NodeStanding.Node), nameof(NodeReport.Id))]
    [MapProperty(nameof(NodeStanding.CommitHint), nameof(NodeReport.CommittedIndex))]
    [MapProperty(nameof(NodeStanding.LastAnswerSeconds), nameof(NodeReport.LastAnswerSeconds), Use = nameof(Milliseconds))]
    [MapPropertyFromSource(nameof(NodeReport.Role), Use = nameof(RoleOf))]
    private static partial NodeReport ToReport(NodeStanding node);

    [MapProperty(nameof(ChangeProgress.BytesPerSecond), nameof(ChangeReport.BytesPerSecond), Use = nameof(Whole))]
    [MapProperty(nameof(ChangeProgress.SecondsLeft), nameof(ChangeReport.SecondsLeft), Use = nameof(WholeIfAny))]
    private static partial ChangeReport ToReport(ChangeProgress change);

    private static HistoryReport ToReport(HistoryStatus history) =>
        new(
            (long)history.Window.TotalSeconds, history.Since, history.Bytes, history.IsShortened, history.Names, history.NamedBytes,
            history.ProtectedBytes, [.. history.RefusedWriters.Select(writer => writer.ToString())]);

    private static LayoutReport ToReport(LayoutStatus layout) => LayoutReport.Of(layout);

    private static RowDamageReport ToReport(RowDamage damage) => new(damage.At, damage.IsKept);

    private static ClockStepReport ToReport(ClockStep step) => new(step.At, step.Seconds);

    [UserMapping(Default = false)]
    private static double SecondsOf(TimeSpan time) => Milliseconds(time.TotalSeconds);

    [UserMapping(Default = false)]
    private static double Milliseconds(double seconds) => Math.Round(seconds, 3);

    [UserMapping(Default = false)]
    private static double Whole(double value) => Math.Round(value);

    [UserMapping(Default = false)]
    private static double? WholeIfAny(double? value) => value is { } known ? Math.Round(known) : null;

    private static long OwedSlicesOf(VolumeStatus status) => status.Nodes.Sum(node => node.OwedSlices);

    private static long DamageFoundIn(VolumeStatus status) => status.Nodes.Sum(node => node.DamageFound);

    private static long DamageRepairedIn(VolumeStatus status) => status.Nodes.Sum(node => node.DamageRepaired);

    private static string RoleOf(NodeStanding node) =>
        node.IsLearner ? "learner" : node.IsNonVoting ? "storage" : node.IsWitness ? "witness" : "member";
}
