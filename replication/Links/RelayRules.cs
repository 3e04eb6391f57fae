namespace Gateway.Replication.Links;

/// <summary>The rules by which a slice goes from node to node (ADR 65). Only the simulator turns any of them off.</summary>
internal sealed record RelayRules
{
    public static RelayRules Correct { get; } = new();

    /// <summary>A copy counts by the answer of its own node, and not by that of its source.</summary>
    public bool AwaitsTarget { get; init; } = true;

    /// <summary>The target compares the bytes with the checksum that it got from the owner.</summary>
    public bool ChecksContent { get; init; } = true;

    public bool SendsAfterFailure { get; init; } = true;

    public bool SendsIfSourceIsLate { get; init; } = true;

    public bool SendsIfPullIsLate { get; init; } = true;
}
