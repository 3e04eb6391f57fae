using Gateway.Machines;

namespace Gateway.Alerts;

/// <summary>Restates the alerts about nodes on the added disks of this machine in terms of those disks.</summary>
internal static class DiskAlerts
{
    public static Alert Restate(Alert alert, IReadOnlyList<MachineNode> own)
    {
        if (alert.Rule != AlertRule.NodeAway.Name && alert.Rule != AlertRule.Damage.Name) return alert;
        if (own.FirstOrDefault(node => node.Name == alert.Subject.Split('/')[^1])?.Disk is not { } disk) return alert;

        return alert with
        {
            Summary = $"{alert.Summary} (disk {disk})",
            Advice = alert.Rule == AlertRule.Damage.Name ? alert.Advice
                : $"Check that the disk is mounted. If it has failed, add another, and run: nasgate disk remove {disk}",
        };
    }
}
