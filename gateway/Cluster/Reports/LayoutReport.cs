using Gateway.Replication.Owner.Spreading;

namespace Gateway.Cluster.Reports;

/// <summary>How a volume is spread over its nodes. Scripts rely on the names.</summary>
internal sealed record LayoutReport
{
    /// <summary>A number of copies, or k+m.</summary>
    public required string Protection { get; init; }

    /// <summary>The age at which content is coded.</summary>
    public required long ColdAfterSeconds { get; init; }

    /// <summary>How many directories have a protection of their own.</summary>
    public int Directories { get; init; }

    /// <summary>How many nodes are to keep the journal.</summary>
    public required int Voters { get; init; }

    /// <summary>False until the content has been counted after a takeover or a change.</summary>
    public required bool IsCurrent { get; init; }

    /// <summary>Content that is stored as copies, with that of the history.</summary>
    public required long CopiedBytes { get; init; }

    /// <summary>Content that is coded.</summary>
    public required long CodedBytes { get; init; }

    /// <summary>What copies and pieces take on the nodes, without their headers.</summary>
    public required long DiskBytes { get; init; }

    /// <summary>What fails as one: "host", "disk" or "node".</summary>
    public required string Domain { get; init; }

    /// <summary>How many more of these may fail before content is lost. -1 if some cannot be read now.</summary>
    public required int Survives { get; init; }

    /// <inheritdoc cref="LayoutStatus.NeedsAbsentNodes"/>
    /// <remarks>Not in the JSON: the owner raises the alert.</remarks>
    internal bool NeedsAbsentNodes { get; init; }

    /// <inheritdoc cref="LayoutStatus.LimitingHosts"/>
    /// <remarks>Not in the JSON, where the warnings name them.</remarks>
    internal IReadOnlyList<string> LimitingHosts { get; init; } = [];

    /// <summary>How many more of these may fail before the volume stops.</summary>
    public required int JournalSurvives { get; init; }

    /// <summary>The most urgent moves that are due. Null if there are none.</summary>
    public LayoutWorkReport? Work { get; init; }

    /// <summary>What the administrator should know.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>The nodes that store content.</summary>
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
        LimitingHosts = status.LimitingHosts,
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
/// <param name="BytesLeft">The content that has still to move.</param>
/// <param name="BytesTotal">The most that was left since this work began.</param>
/// <param name="BytesPerSecond">The recent rate.</param>
/// <param name="SecondsLeft">The estimated time left. Null if unknown.</param>
/// <param name="Waits">Why it does not advance. Empty if it does.</param>
internal sealed record LayoutWorkReport(
    string Reason, long BytesLeft, long BytesTotal, double BytesPerSecond, double? SecondsLeft, string Waits);

/// <param name="Id">The name of the node.</param>
/// <param name="Location">HOST, RACK/HOST or ZONE/RACK/HOST.</param>
/// <param name="Weight">Multiplies its free space when nodes are chosen.</param>
/// <param name="State">"active", "draining", "leaving" or "lost".</param>
/// <param name="Votes">It keeps the journal.</param>
/// <param name="Trays">The number of trays of which it has a part.</param>
/// <param name="UsedBytes">What it stores of this volume.</param>
/// <param name="FreeBytes">Its share of the free space of its disk.</param>
/// <param name="IsLacking">The node was away or being healed, so "survives" was counted without it.</param>
internal sealed record StorageReport(
    string Id, string Location, double Weight, string State, bool Votes, int Trays, long UsedBytes, long FreeBytes, bool IsLacking = false);
