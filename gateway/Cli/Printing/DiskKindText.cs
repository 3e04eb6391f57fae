using Gateway.Cluster.Reports;

namespace Gateway.Cli.Printing;

/// <summary>The kinds of disks in words.</summary>
internal static class DiskKindText
{
    public static string Describe(string? kind) => kind switch
    {
        "ssd" => "on an SSD",
        "hdd" => "on a spinning disk",
        _ => "on a disk of unknown kind",
    };

    /// <summary>A line for each kind; none if no kind is known.</summary>
    public static IEnumerable<string> Describe(IEnumerable<NodeReport> nodes) => nodes.Where(node => node.DiskKind is not null)
        .GroupBy(node => node.DiskKind, node => node.Id).Select(kind => $"{Describe(kind.Key)}: {string.Join(", ", kind)}");
}
