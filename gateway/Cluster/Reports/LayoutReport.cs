using Gateway.Replication.Owner.Spreading;

namespace Gateway.Cluster.Reports;

/// <summary>How a volume is spread over its nodes. Scripts rely on the names.</summary>
internal sealed record LayoutReport
{
    /// <summary>A number of copies, or k+m.</summary>
    public required string Protection { get; init; }

    public required long ColdAfterSeconds { get; init; }

    /// <summary>How many directories have a protection of their own.</summary>
    public int Directories { get; init; }

    public required int Voters { get; init; }

    /// <inheritdoc cref="LayoutStatus.IsCurrent"/>
    public required bool IsCurrent { get; init; }

    public required long CopiedBytes { get; init; }

    public required long CodedBytes { get; init; }

    public required long DiskBytes { get; init; }

    /// <summary>"host", "disk" or "node".</summary>
    public required string Domain { get; init; }

    /// <inheritdoc cref="LayoutStatus.Survives"/>
    public required int Survives { get; init; }

    /// <inheritdoc cref="LayoutStatus.NeedsAbsentNodes"/>
    /// <remarks>Not in the JSON: the owner raises the alert.</remarks>
    internal bool NeedsAbsentNodes { get; init; }

    public required int JournalSurvives { get; init; }

    public LayoutWorkReport? Work { get; init; }

    public required IReadOnlyList<string> Warnings { get; init; }

    public required IReadOnlyList<StorageReport> Nodes { get; init; }

    public static LayoutReport Of(LayoutStatus status) => new()
    {
        Protection = status.Layout.Protection.ToString(),
        ColdAfterSeconds = status.Layout.ColdAfterSeconds,
        Directories = status.Layout.Classes.Count,
        Voters = status.Layout.Voters,
        IsCurrent = status.IsCurrent,
        CopiedBytes = status.CopiedBytes,
        CodedBytes = status.CodedBytes,
        DiskBytes = status.DiskBytes,
        Domain = LayoutRules.NameOf(status.Domain),
        Survives = status.Survives,
        NeedsAbsentNodes = status.NeedsAbsentNodes,
        JournalSurvives = status.JournalSurvives,
        Work = status.Work is not { } work ? null : new LayoutWorkReport(
            NameOf(work.Reason), work.BytesLeft, work.BytesTotal, Math.Round(work.BytesPerSecond),
            work.SecondsLeft is { } seconds ? Math.Round(seconds) : null, work.Waits),
        Warnings = status.Warnings,
        Nodes =
        [
            .. status.Nodes.Select(node => new StorageReport(
                node.Facts.Name, node.Facts.Node.Location, node.Facts.Node.Weight, NameOf(node.Facts.Node.State), node.Votes, node.Trays,
                node.Facts.UsedBytes, node.Facts.FreeBytes, node.IsLacking)),
        ],
    };

    private static string NameOf(Enum value) => value.ToString().ToLowerInvariant();
}

/// <param name="Reason">"rebuild", "drain", "protect", "code", "balance" or "tidy".</param>
internal sealed record LayoutWorkReport(
    string Reason, long BytesLeft, long BytesTotal, double BytesPerSecond, double? SecondsLeft, string Waits);

/// <param name="State">"active", "draining", "leaving" or "lost".</param>
/// <param name="IsLacking">It was away or owed slices, so <see cref="LayoutReport.Survives"/> was counted without it.</param>
internal sealed record StorageReport(
    string Id, string Location, double Weight, string State, bool Votes, int Trays, long UsedBytes, long FreeBytes, bool IsLacking = false);
