using Gateway.Replication.Quorum;
using Gateway.Replication.Salvage;

namespace Gateway.Cluster.Recovery;

/// <summary>What <c>nasgate recover</c> does with a volume. Scripts rely on these names.</summary>
internal enum RecoveryAction
{
    /// <summary>Its record is current.</summary>
    Keep,

    /// <summary>Its record is lost or outdated, and is rebuilt from a majority of its nodes. Nothing is lost.</summary>
    Rebuild,

    /// <summary>It continues with the nodes that the administrator has named. Acknowledged writes may be lost.</summary>
    Force,

    /// <summary>It is left as it is.</summary>
    Refuse,
}

/// <param name="Record">The record afterwards; null if the volume is refused.</param>
internal sealed record PlannedVolume(string Name, FoundVolume Found, RecoveryAction Action, VolumeRecord? Record)
{
    /// <summary>Why it is refused.</summary>
    public string? Reason { get; init; }

    /// <summary>The copies with which a forced volume continues.</summary>
    public IReadOnlyList<ISurveyedCopy> Survivors { get; init; } = [];

    /// <summary>The time of the last change that the volume will have, if its journal tells.</summary>
    public DateTimeOffset? LastChange { get; init; }

    /// <summary>The file content that the survivors lack.</summary>
    public long MissingBytes { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    public static PlannedVolume Refused(string name, FoundVolume found, string reason) =>
        new(name, found, RecoveryAction.Refuse, null) { Reason = reason };
}
