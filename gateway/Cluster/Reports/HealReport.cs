namespace Gateway.Cluster.Reports;

/// <summary>What <c>nasgate heal --json</c> prints: the slices that nodes lack.</summary>
internal sealed record HealReport
{
    /// <summary>The maximum number of files listed.</summary>
    public const int FilesMax = 1000;

    /// <summary>Slice copies that nodes lack and heal still has to deliver.</summary>
    public required long OwedSlices { get; init; }

    /// <summary>The size of the missing copies.</summary>
    public required long OwedBytes { get; init; }

    /// <summary>The nodes that lack something.</summary>
    public required IReadOnlyList<OwingReport> Nodes { get; init; }

    /// <summary>The first of the affected files. Other owed slices belong to checkpoints, or to data that is being written.</summary>
    public required IReadOnlyList<OwedFileReport> Files { get; init; }

    /// <summary>Joins the reports of several volumes.</summary>
    public static HealReport Sum(List<HealReport> reports) => new()
    {
        OwedSlices = reports.Sum(report => report.OwedSlices),
        OwedBytes = reports.Sum(report => report.OwedBytes),
        Nodes = [.. reports.SelectMany(report => report.Nodes)],
        Files = [.. reports.SelectMany(report => report.Files).Take(FilesMax)],
    };
}

/// <summary>What one node lacks of a volume.</summary>
/// <param name="State">The state of the node. Heal waits until it is "up".</param>
/// <param name="Slices">The number of slices that the node lacks.</param>
/// <param name="Bytes">The size of these slices.</param>
internal sealed record OwingReport(string Volume, string Node, string State, long Slices, long Bytes);

/// <summary>A file that is not on all of its nodes.</summary>
/// <param name="Path">The path as <c>nasgate verify</c> takes it.</param>
/// <param name="Bytes">How much of the file is still to be copied.</param>
/// <param name="Nodes">The nodes that lack a part of the file.</param>
internal sealed record OwedFileReport(string Path, long Bytes, IReadOnlyList<string> Nodes);
