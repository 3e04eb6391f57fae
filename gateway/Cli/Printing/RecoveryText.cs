using System.Globalization;
using Gateway.Cluster.Recovery;

namespace Gateway.Cli.Printing;

/// <summary>The report of <c>nasgate recover</c> as text.</summary>
internal static class RecoveryText
{
    /// <summary>What was found, and what will be done.</summary>
    public static IEnumerable<string> Plan(RecoveryReport plan)
    {
        foreach (var (node, problem) in plan.Unreachable) yield return $"node {node} is unreachable: {problem}";
        foreach (var line in plan.Volumes.SelectMany(Describe)) yield return line;
        foreach (var name in plan.Missing) yield return $"volume {name}: no node that responded has a copy";
        if (plan.Volumes.Count == 0) yield return "No volume was found on the nodes that responded.";
        if (plan.RecordsSavedAt is { } time) yield return $"Users, groups, exports, shares and settings come back as of {Time(time)}.";
        foreach (var key in plan.Pinned)
            yield return $"The {key} were in the settings of a gateway. They move to the control plane, which overrides those.";
        if (plan.Closed.Count > 0)
            yield return $"The exports and shares of {string.Join(", ", plan.Closed)} are unknown, so no client is admitted there yet.";
        if (plan.NewSecret)
            yield return "The data gets a new secret. Passwords, tokens, mail, webhook, syslog and any domain must be set again.";
        foreach (var line in DescribeMachines(plan)) yield return line;
    }

    /// <summary>What has happened, and what to do next.</summary>
    public static IEnumerable<string> Result(RecoveryReport report, bool isDryRun)
    {
        if (isDryRun || !report.Changes) return [isDryRun ? "Nothing was changed, because of --dry-run." : "Nothing was changed."];

        List<string> lines = ["", "Done. Start the gateway now. Then:", .. NextSteps(report).Select(step => $"  {step}")];
        if (report.SetAside is { } place) lines.Add($"What was replaced is kept in {place}.");
        if (report.Volumes.Any(volume => volume.Action == RecoveryAction.Force))
            lines.Add("If the lost nodes or machines turn up, do not start them with their old data: together they would serve it again.");
        return lines;
    }

    private static IEnumerable<string> DescribeMachines(RecoveryReport plan)
    {
        if (plan.LeavesCluster) yield return "This machine leaves its cluster, and runs alone. The other machines cannot return.";
        if (plan.Machines.Count > 0) yield return $"The cluster continues with {string.Join(", ", plan.Machines)}, and a new etcd.";
        if (plan.Abandoned.Count > 0) yield return $"It gives up {string.Join(", ", plan.Abandoned)} permanently.";
        if (plan.Abandoned.Count > 0 || plan.LeavesCluster)
            yield return "If they turn up, they stop once this machine reaches them. Until then they could serve the old state together.";
    }

    private static IEnumerable<string> NextSteps(RecoveryReport report)
    {
        if (report.Machines.Count > 1) yield return "start nasgate again on each other machine on which it has ended";
        yield return "nasgate verify";
        if (report.NewSecret) yield return "nasgate user passwd NAME   (for each user of nasgate user list)";
        foreach (var name in report.Closed)
        {
            yield return $"nasgate export set /{name} --client ADDRESS,rw";
            yield return $"nasgate share add {name} --volume {name}";
        }

        if (report.LeavesCluster) yield return "nasgate invite   (there is only one copy until other machines have joined)";
        else if (report.Abandoned.Count > 0) yield return "nasgate invite   (to replace the lost machines)";
        else if (report.Volumes.Any(volume => volume is { Action: RecoveryAction.Force, Members.Count: < 3, Refilled.Count: 0 }))
            yield return "nasgate node add NAME   (until there are three nodes again)";
    }

    private static IEnumerable<string> Describe(RecoveredVolumeReport volume)
    {
        var (title, members) = ($"volume {volume.Name} (id {volume.Id.ToString("D")[..8]})", string.Join(", ", volume.Members));
        yield return volume.Action switch
        {
            RecoveryAction.Keep => $"{title}: its record is current, and a majority of {members} is intact",
            RecoveryAction.Rebuild when volume.MissingBytes > 0 =>
                $"{title}: its journal is whole, but {StatusTables.Size(volume.MissingBytes)} of file content needs the other machines",
            RecoveryAction.Rebuild => $"{title}: its record is rebuilt, with the nodes {members}. No acknowledged write is lost",
            RecoveryAction.Force => $"{title}: continues with only {members}",
            _ => $"{title}: not recovered, because {volume.Reason}",
        };
        foreach (var line in volume.Action == RecoveryAction.Force ? DescribeLoss(volume) : []) yield return line;
        foreach (var warning in volume.Warnings) yield return $"  {warning}";
    }

    private static IEnumerable<string> DescribeLoss(RecoveredVolumeReport volume)
    {
        yield return (volume.LastChange is { } time ? $"  The last change there was at {Time(time)}. " : "  ")
            + "Later changes that reached only other nodes are missing.";
        yield return volume.MissingBytes == 0
            ? "  All file content up to that change is there."
            : $"  {StatusTables.Size(volume.MissingBytes)} of file content is missing, and reading it will fail.";
        if (volume.Refilled.Count > 0) yield return $"  {string.Join(", ", volume.Refilled)} will be filled again from it.";
    }

    private static string Time(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
