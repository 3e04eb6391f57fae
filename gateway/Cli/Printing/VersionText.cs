using Gateway.Cluster.Records;

namespace Gateway.Cli.Printing;

/// <summary>Describes the versions of the gateways and nodes.</summary>
internal static class VersionText
{
    private const int CommitLetters = 7;

    /// <summary>One line for each version, newest format first. It names the processes if there are several versions.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<ProcessVersion> processes)
    {
        var groups = processes.OrderByDescending(process => process.Format).GroupBy(Describe).ToList();
        return groups.Select(group => groups.Count == 1 ? group.Key : $"{group.Key}: {string.Join(", ", group.Select(NameOf))}");
    }

    private static string NameOf(ProcessVersion process) => $"{process.Role} {process.Name}{(process.Stopped ? " (stopped)" : "")}";

    private static string Describe(ProcessVersion process)
    {
        if (process.Version is null) return "an older version";

        var version = FormatNeed.VersionOf(process.Format, process.Version);
        var plus = version.IndexOf('+', StringComparison.Ordinal);
        return $"version {(plus < 0 ? version : version[..Math.Min(version.Length, plus + 1 + CommitLetters)])}";
    }
}
