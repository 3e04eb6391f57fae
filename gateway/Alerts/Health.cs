using Gateway.Admin;

namespace Gateway.Alerts;

/// <summary>The state of the cluster in one sentence, with its reason or the next step.</summary>
internal sealed record Health(HealthState State, string Summary, string Reason)
{
    /// <param name="volumes">As their owners see them.</param>
    public static Health Of(IReadOnlyList<VolumeReport> volumes, IEnumerable<Alert> alerts)
    {
        if (volumes.Count == 0) return new Health(HealthState.Failing, "There is no volume yet", "The gateway is starting.");

        var unserved = volumes.Where(StatusAlerts.IsUnserved);
        var worst = unserved.Select(StatusAlerts.NotServed).Concat(alerts).Where(alert => alert.Severity > Severity.Notice)
            .MinBy(AlertRule.RankOf);
        if (worst is not null)
            return new Health(worst.Severity == Severity.Critical ? HealthState.Failing : HealthState.Warning, worst.Summary, worst.Advice);
        if (volumes.FirstOrDefault(volume => volume.Role != "owner") is { } unknown)
        {
            return new Health(
                HealthState.Warning, $"Gateway {unknown.Owner} does not answer",
                $"It served {unknown.Name}. If it has failed, another gateway takes over. Otherwise check that its HTTPS port is open.");
        }

        var copies = volumes.Min(volume => volume.Nodes.Count(node => node.Role == "member"));
        var spare = volumes.Min(StatusAlerts.CountSpareNodes);
        var risk = spare > 0 ? $"{spare} may fail and nobody notices." : "None may fail.";
        if (volumes.All(volume => volume.Nodes.All(node => node.Address == NodeReport.InProcess))) risk += " All are on this machine.";
        return new Health(HealthState.Well, "Everything is well", $"Every file is on {copies} node{(copies == 1 ? "" : "s")}. {risk}");
    }
}

internal enum HealthState
{
    Well,
    Warning,
    Failing,
}
