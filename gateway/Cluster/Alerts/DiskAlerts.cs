using Gateway.Cluster.Machines;
using Gateway.Cluster.Machines.Disks;
using Gateway.Cluster.Machines.Members;

namespace Gateway.Cluster.Alerts;

/// <summary>The alerts about disks.</summary>
internal static class DiskAlerts
{
    /// <param name="own">The name of this machine, or of its gateway.</param>
    /// <param name="failed">The disks of this machine. It knows them also without the control plane.</param>
    public static IEnumerable<Alert> Find(MachineView view, string own, IReadOnlyList<FailedDisk> failed) =>
        from machine in view.FailedDisks.Where(other => other.Key != own).Append(new(own, failed))
        from disk in machine.Value
        select AlertRule.DiskFails.Raise(
            $"{machine.Key}:{disk.Path}", view.Machines.Count == 0 ? $"The {disk}" : $"On machine {machine.Key}, the {disk}",
            Advise(disk, view.Find(machine.Key)));

    /// <summary>Names the disk in an alert about a node on an added disk of this machine.</summary>
    public static Alert Restate(Alert alert, IReadOnlyList<MachineNode> own, IReadOnlyList<FailedDisk>? failed = null)
    {
        if (alert.Rule != AlertRule.NodeAway.Name && alert.Rule != AlertRule.Damage.Name) return alert;
        if (alert.Advice.EndsWith(StatusAlerts.FullAdvice, StringComparison.Ordinal)) return alert;
        if (own.FirstOrDefault(node => node.Name == alert.Subject.Split('/')[^1])?.Disk is not { } disk) return alert;

        return alert with
        {
            Summary = $"{alert.Summary} (disk {disk})",
            Advice = alert.Rule == AlertRule.Damage.Name ? alert.Advice
                : failed?.FirstOrDefault(one => one.Path == disk) is { State: FailedDisk.Misplaced } misplaced ? Advise(misplaced, null)
                : AdviseOnAdded(disk),
        };
    }

    private static string Advise(FailedDisk disk, MachineRecord? machine) =>
        disk.State == FailedDisk.Misplaced ? $"The {disk}. Nothing is lost: mount each disk at its own place, best by its UUID."
        : disk.IsAdded ? AdviseOnAdded(disk.Path)
        : machine is null ? "See the kernel's log. After a repair of the disk, start Nasgate again."
        : $"See the kernel's log. Repair the disk and restart {machine.Name}, or remove it: nasgate machine remove {machine.Name}";

    private static string AdviseOnAdded(string disk) =>
        $"Check that the disk is mounted. If it has failed, add another, and run: nasgate disk remove {ShellWord.Quote(disk)}";
}
