using Gateway.Cluster.Reports;
using Spectre.Console;

namespace Gateway.Cli.Printing;

/// <summary>Prints volumes and owed slices as text.</summary>
internal static class VolumeTables
{
    private const int FilesShownMax = 50;

    public static void Write(IAnsiConsole console, IReadOnlyList<VolumeReport> volumes)
    {
        var table = TextTable.Of("volume", "gateway", "state", "free", "size", "mounted at");
        foreach (var volume in volumes)
        {
            // Only the owner knows the size and the free space.
            var isHere = volume.Role == "owner";
            table.AddRow(
                TextTable.Cell(volume.Name),
                TextTable.Cell((isHere ? volume.Gateway : volume.Owner) ?? "none"),
                TextTable.Cell(volume.IsStopped ? "stopped" : isHere || volume.Owner is null ? volume.State : "served"),
                isHere ? StatusTables.Size(volume.AvailableBytes) : "",
                isHere ? StatusTables.Size(volume.TotalBytes) : "",
                TextTable.Cell(MountText.Place(volume) ?? ""));
        }

        console.Write(table);
    }

    public static bool IsServed(VolumeReport volume) => volume is { Owner: not null } or { Role: "owner", State: "serving" };

    /// <summary>Where to mount a new volume, or what it waits for.</summary>
    public static IReadOnlyList<string> PlaceOf(VolumeReport? volume)
    {
        if (volume is not null && IsServed(volume))
        {
            if (MountText.Commands(volume) is { Count: > 0 } commands) return [.. commands.Select(command => $"  {command}")];
            return volume.Owner is { Length: > 0 } owner && owner != volume.Gateway ? [$"It is on gateway {owner}."] : [];
        }

        var missing = volume?.Nodes.Where(node => node.State == "down").Select(node => node.Id).ToList() ?? [];
        return missing.Count == 0
            ? ["nasgate status shows where to mount it once a gateway serves it"]
            :
            [
                $"Waiting for {string.Join(", ", missing)}: all nodes must be online to initialise a volume.",
                "nasgate status then shows where to mount it.",
            ];
    }

    public static void Write(IAnsiConsole console, HealReport report)
    {
        foreach (var node in report.Nodes)
        {
            var waits = node.State == "up" ? "" : $"; waiting for the node, which is {node.State}";
            console.Print($"{node.Node} is missing {node.Slices} slices of {node.Volume}, {StatusTables.Size(node.Bytes)}{waits}");
        }

        foreach (var file in report.Files.Take(FilesShownMax))
            console.Print($"  {file.Path}: {StatusTables.Size(file.Bytes)} to {string.Join(", ", file.Nodes)}");
        if (report.Files.Count > FilesShownMax) console.Print($"  … and {report.Files.Count - FilesShownMax} more files");
        console.WriteLine(report.OwedSlices == 0 ? "nothing to heal" : $"{StatusTables.Size(report.OwedBytes)} to heal");
    }
}
