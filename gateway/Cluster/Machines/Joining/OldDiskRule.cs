using Gateway.Cluster.Machines.Members;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// Decides whether a volume still needs the disk of a dead machine. That disk may exist, and a <see cref="Reinstallation"/> revokes it.
/// </summary>
internal static class OldDiskRule
{
    private const string WayOut = "If that content is permanently lost, join again with --accept-loss";

    /// <summary>Null if the owners of all volumes on the machine show that they can do without it. A lasting need comes first.</summary>
    /// <param name="acceptsLoss">An administrator gives up the content that only the old disk has. That never covers its vote.</param>
    public static OldDiskNeed? FindNeed(MachineSurvey survey, MachineRecord former, bool acceptsLoss = false) => survey.VolumesOn(former)
        .Select(volume => FindVoteNeed(survey, former, volume) ?? (acceptsLoss ? null : FindContentNeed(survey, former, volume)))
        .OfType<OldDiskNeed>().MinBy(need => need.IsTemporary);

    // Only the owner knows that a node of a running machine cannot vote, because it is empty or its disk has failed.
    private static OldDiskNeed? FindVoteNeed(MachineSurvey survey, MachineRecord former, string volume)
    {
        var (record, report) = (survey.View.Volumes[volume].Unchanged(), survey.OwnerReportOf(volume));
        var up = survey.UpNodesOf(volume).Where(node => !Has(former, node)).ToHashSet();
        if (record.IsHeldByMajorities(up.Contains))
            return report is null ? NotYet($"no owner reports the state of volume {volume}") : null;

        var slow = report?.Nodes.Where(node => node.State is "silent" or "stalled" && !Has(former, node.Id)).Select(node => node.Id) ?? [];
        up.UnionWith(slow);
        return record.IsHeldByMajorities(up.Contains)
            ? NotYet($"nodes of volume {volume} are slow to answer")
            : new OldDiskNeed(
                $"volume {volume} has no majority without the old disk of {former.Name}: start the machines that are offline, "
                + "and see nasgate status for failed disks; if they are permanently lost, see nasgate recover",
                IsTemporary: false);
    }

    // A majority has all content of a volume that is not spread (ADR 18).
    private static OldDiskNeed? FindContentNeed(MachineSurvey survey, MachineRecord former, string volume)
    {
        if (survey.View.Volumes[volume].Layout?.Nodes.Any(node => Has(former, node.Name)) != true) return null;

        // The last count may be from before the machine died.
        var report = survey.OwnerReportOf(volume)!;
        if (report.Layout is not { IsCurrent: true } layout || layout.Nodes.Any(node => Has(former, node.Id) && !node.IsLacking))
            return NotYet($"the content of volume {volume} has not been counted without {former.Name} yet");
        if (layout.Survives >= 0) return null;

        return report.Nodes.FirstOrDefault(node => node is { State: not ("down" or "failed"), OwedSlices: > 0 }) is { } behind
            ? new OldDiskNeed(
                $"node {behind.Id} still lacks content of volume {volume}, which may be only on the old disk of {former.Name}: "
                + $"wait until nasgate heal stops copying, then try again. {WayOut}",
                IsTemporary: true)
            : new OldDiskNeed(
                $"some content of volume {volume} cannot be read without the old disk of {former.Name}: "
                + $"start the machines that are offline, and see nasgate volume show. {WayOut}",
                IsTemporary: false);
    }

    private static bool Has(MachineRecord machine, string node) => machine.Nodes.Any(own => own.Name == node);

    private static OldDiskNeed NotYet(string cause) =>
        new($"{cause}: this is usually temporary, so try again in a moment; if it lasts, see nasgate status", IsTemporary: true);
}

/// <param name="IsTemporary">It may pass without any action.</param>
internal sealed record OldDiskNeed(string Message, bool IsTemporary);
