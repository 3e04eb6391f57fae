using Gateway.Cluster.Reports;

namespace Gateway.Cluster.Alerts;

/// <summary>The state of the cluster in one sentence, with its reason or the next step.</summary>
/// <param name="State">The overall state of the cluster.</param>
/// <param name="Summary">The state in one sentence.</param>
/// <param name="Reason">The cause, or the next step.</param>
internal sealed record Health(HealthState State, string Summary, string Reason)
{
    /// <summary>A risk in the set-up, such as an export that lets a network past the permissions. It does not change the state.</summary>
    public string? Warning { get; init; }

    /// <param name="volumes">As their owners see them.</param>
    /// <param name="gateways">The host of each running gateway; null if it cannot be reached from elsewhere.</param>
    /// <param name="tolerance">What a cluster that knows its machines tolerates; null to judge that by addresses.</param>
    public static Health Of(
        IReadOnlyList<VolumeReport> volumes, IEnumerable<Alert> alerts, IReadOnlyList<string?> gateways, string? tolerance = null)
    {
        if (volumes.Count == 0) return new Health(HealthState.Failing, "No volumes yet", "The gateway is starting.");

        var unserved = volumes.Where(StatusAlerts.IsUnserved);
        var worst = unserved.Select(StatusAlerts.NotServed).Concat(alerts).Where(alert => alert.Severity > Severity.Notice)
            .MinBy(AlertRule.RankOf);
        if (worst is not null)
            return new Health(worst.Severity == Severity.Critical ? HealthState.Failing : HealthState.Warning, worst.Summary, worst.Advice);
        if (volumes.FirstOrDefault(volume => volume.Role != "owner") is { } unknown)
        {
            return new Health(
                HealthState.Warning, $"Gateway {unknown.Owner} is not responding",
                $"It was serving {unknown.Name}. If it has failed, a standby takes over. Otherwise, check that its HTTPS port is open.");
        }

        return new Health(HealthState.Well, "Healthy", tolerance ?? Tolerance.Describe(volumes, gateways));
    }
}

internal enum HealthState
{
    Well,
    Warning,
    Failing,
}
