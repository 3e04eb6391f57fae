using Gateway.Administration.Operations.Machines;
using Gateway.Settings;

namespace Gateway.Cli.Deployment;

/// <summary>Says what it means for a machine that a disk comes or goes.</summary>
internal static class DiskAdvice
{
    /// <summary>Sentences, each after a space.</summary>
    public static string DescribeRemoval(IReadOnlyList<DiskReport> all, DiskReport leaving)
    {
        var left = all.Where(one => one.Path != leaving.Path && one.State == "up").ToList();

        // In a cluster, the other machines have the other copies.
        var risk = leaving.Port is null && left.Count < 3
            ? $" With {CountText.Format(left.Count, "disk")} left, the loss of one can lose files."
            : "";
        if (leaving.Kind == "ssd" || left.Count == 0 || left.Exists(one => one.Kind != "ssd")) return risk;

        // The kind of a failed disk cannot be read.
        var condition = leaving.Kind is null ? "If it is a spinning disk: until another" : "Until another spinning disk";
        return $"{risk} {condition} is added, large files go to the SSD of this machine, which may limit the volume.";
    }

    /// <param name="disks">Those that work, with the new one.</param>
    /// <param name="formatCommand">Makes a command line from its words.</param>
    public static IEnumerable<string> DescribeKinds(List<DiskReport> disks, DiskReport added, Func<string, string> formatCommand)
    {
        foreach (var disk in disks.Where(disk => disk.Kind is null && disks.Exists(other => other.Kind is not null)))
            yield return $"The kind of {disk.Path} is unknown. To set it: {Set(disk)}";

        var (solid, spinning) = (disks.FindAll(disk => disk.Kind == "ssd"), disks.FindAll(disk => disk.Kind == "hdd"));
        if (added.Kind is null || solid.Count == 0 || spinning.Count == 0) yield break;

        yield return $"Small files go to {Name(solid)} (SSD), and large files to {Name(spinning)} (spinning).";
        if (solid.Min(disk => disk.TotalBytes) > spinning.Max(disk => disk.TotalBytes))
            yield return $"The SSD is larger than the spinning disk. If a kind is wrong: {Set(added)}";

        string Set(DiskReport disk) => formatCommand($"disk set {ShellWord.Quote(disk.Path)} --kind KIND");
    }

    private static string Name(List<DiskReport> disks) => string.Join(", ", disks.Select(disk => disk.Path));
}
