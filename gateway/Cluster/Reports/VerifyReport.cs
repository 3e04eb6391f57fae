namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate verify --json</c> prints.</summary>
internal sealed record VerifyReport
{
    /// <summary>Every copy exists and equals the others, and all content can be read.</summary>
    public required bool Clean { get; init; }

    /// <summary>The number of slices compared.</summary>
    public required long SlicesChecked { get; init; }

    /// <summary>Slices that are also in the journal, because too few data nodes had them.</summary>
    public long SlicesSpilled { get; init; }

    /// <summary>The number of journal entries compared.</summary>
    public required long EntriesChecked { get; init; }

    /// <summary>How much was read.</summary>
    public required long BytesRead { get; init; }

    /// <summary>The files that cannot be read, and the copies that are missing, damaged or different.</summary>
    public required IReadOnlyList<DifferenceReport> Differences { get; init; }

    /// <summary>Files, directories, links and streams below the path. 0 if the whole volume was compared.</summary>
    public long FilesChecked { get; init; }

    /// <summary>Null unless the path is a file.</summary>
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
/// <param name="What">The slice or journal entry. Without a node: the volume, its quotas, or where a file cannot be read.</param>
/// <param name="Problem">How the copy differs.</param>
internal sealed record DifferenceReport(string Node, string What, string Problem);
