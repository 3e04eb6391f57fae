using System.Text.Json.Serialization;

namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate verify --json</c> prints.</summary>
internal sealed record VerifyReport
{
    /// <summary>True if every replica that should exist does, and equals the others, and all content can be read.</summary>
    public required bool Clean { get; init; }

    public required long SlicesChecked { get; init; }

    /// <summary>Slices that are also in the journal, because too few data nodes had them.</summary>
    public long SlicesSpilled { get; init; }

    public required long EntriesChecked { get; init; }

    public required long BytesRead { get; init; }

    public required IReadOnlyList<DifferenceReport> Differences { get; init; }

    /// <summary>Files, directories, links and named streams at and below the path; 0 if the whole volume was compared.</summary>
    public long FilesChecked { get; init; }

    /// <summary>Null unless the path leads to a file.</summary>
    public FileReport? File { get; init; }

    /// <summary>Joins the reports of whole volumes.</summary>
    public static VerifyReport Sum(List<VerifyReport> reports) => new()
    {
        Clean = reports.All(report => report.Clean),
        SlicesChecked = reports.Sum(report => report.SlicesChecked),
        SlicesSpilled = reports.Sum(report => report.SlicesSpilled),
        EntriesChecked = reports.Sum(report => report.EntriesChecked),
        BytesRead = reports.Sum(report => report.BytesRead),
        Differences = [.. reports.SelectMany(report => report.Differences)],
    };
}

/// <summary>One replica that is missing, damaged or different. Without a node: a file that cannot be read, or a quota.</summary>
internal sealed record DifferenceReport(string Node, string What, string Problem);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(VerifyReport))]
internal sealed partial class VerifyJson : JsonSerializerContext;
