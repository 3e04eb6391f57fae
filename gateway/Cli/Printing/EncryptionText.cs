using Gateway.Cluster.Reports;

namespace Gateway.Cli.Printing;

/// <summary>Describes the encryption at rest.</summary>
internal static class EncryptionText
{
    /// <summary>Names the gateways and nodes if they differ.</summary>
    public static string Line(IReadOnlyList<EncryptionReport> reports)
    {
        var groups = reports.ToLookup(
            one => one.Encrypted switch { true => "LUKS", false => "none", null => "unknown" }, one => $"{one.Role} {one.Name}");
        var parts = groups.Select(group => groups.Count == 1 ? group.Key : $"{group.Key} on {string.Join(", ", group)}");
        return $"encryption at rest: {string.Join("; ", parts)}";
    }
}
