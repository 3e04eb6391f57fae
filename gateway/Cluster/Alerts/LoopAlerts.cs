namespace Gateway.Cluster.Alerts;

/// <summary>Finds the background loops that keep failing.</summary>
internal static class LoopAlerts
{
    /// <summary>Longer than a failover or an election takes, and than it takes to find that etcd does not answer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <param name="hasControlAlert">An alert about the control plane is active. It stands for the loops that wait for that.</param>
    public static IEnumerable<Alert> Find(IEnumerable<LoopReport> loops, string gateway, bool hasControlAlert, DateTimeOffset now) =>
        from loop in loops
        where now - loop.FailingSince >= Patience && !(hasControlAlert && loop.WaitsForControlPlane)
        select AlertRule.BackgroundWorkFails.Raise(
            $"{gateway}/{string.Concat(loop.Name.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'))}",
            $"Gateway {gateway} cannot {loop.Name}",
            $"It keeps trying, and its log has details. The last error: {PlainText.Of(loop.LastError!)}");
}
