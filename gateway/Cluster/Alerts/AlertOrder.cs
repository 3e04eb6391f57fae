namespace Gateway.Cluster.Alerts;

/// <summary>Makes one list of the alerts of all gateways.</summary>
internal static class AlertOrder
{
    /// <summary>Most severe first. That a standby cannot reach a node is left out if the owner says that the node is away.</summary>
    public static List<Alert> Merge(IEnumerable<Alert> alerts)
    {
        var all = alerts.DistinctBy(alert => alert.Id).OrderBy(AlertRule.RankOf).ToList();
        var away = all.Where(alert => alert.Rule == AlertRule.NodeAway.Name || alert.Rule == AlertRule.TwoHistories.Name)
            .Select(NodeOf).ToHashSet();
        return all.FindAll(alert => alert.Rule != AlertRule.LinkCut.Name || !away.Contains(NodeOf(alert)));
    }

    /// <summary>The node of an alert whose subject ends with one.</summary>
    public static string NodeOf(Alert alert) => alert.Subject.Split('/')[^1];
}
