using Gateway.Replication.Trays;

namespace Gateway.Replication.Owner.Spreading;

/// <summary>How a volume is spread over its nodes, as its owner has last counted.</summary>
public sealed record LayoutStatus
{
    public const string OneDisk = "all nodes are on one disk: the volume does not survive the loss of that disk";

    public required VolumeLayout Layout { get; init; }

    /// <summary>False until the trays have been counted after a takeover or a change of the layout.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>Content in copies, with that of the history and the checkpoints.</summary>
    public long CopiedBytes { get; init; }

    public long CodedBytes { get; init; }

    /// <summary>What the copies and pieces of all that take, without their headers.</summary>
    public long DiskBytes { get; init; }

    public FailureDomain Domain { get; init; }

    /// <summary>How many more domains may fail before content is lost; -1 if some cannot be read now.</summary>
    public int Survives { get; init; }

    /// <summary>Some content is on too few nodes that answer. Here, a node that is being healed counts.</summary>
    public bool NeedsAbsentNodes { get; init; }

    /// <summary>How many more may fail before the volume stops.</summary>
    public int JournalSurvives { get; init; }

    /// <summary>The most urgent moves that are due; null when there are none.</summary>
    public LayoutWork? Work { get; init; }

    /// <inheritdoc cref="Tiers.FindLimitingHosts"/>
    public IReadOnlyList<string> LimitingHosts { get; init; } = [];

    /// <summary>One line each.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public IReadOnlyList<StorageStanding> Nodes { get; init; } = [];
}

/// <param name="BytesLeft">Content of the trays that have still to change.</param>
/// <param name="BytesTotal">The most that was left since this work began.</param>
/// <param name="Waits">Why it does not advance; empty if it does.</param>
public sealed record LayoutWork(MoveReason Reason, long BytesLeft, long BytesTotal, double BytesPerSecond, string Waits)
{
    public double? SecondsLeft => BytesPerSecond > 0 && Waits.Length == 0 ? BytesLeft / BytesPerSecond : null;
}

/// <param name="Trays">The number of trays that name the node.</param>
/// <param name="IsLacking">It was away or owed slices, so <see cref="LayoutStatus.Survives"/> was counted without it.</param>
public sealed record StorageStanding(NodeFacts Facts, bool Votes, int Trays, bool IsLacking = false);
