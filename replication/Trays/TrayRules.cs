namespace Gateway.Replication.Trays;

/// <summary>The rules that keep a tray's content while it moves (layout.md §5). Only the simulator turns any of them off.</summary>
internal sealed record TrayRules
{
    public static TrayRules Correct { get; } = new();

    /// <summary>A shard's number is committed before anything is stored under it.</summary>
    public bool NamesBeforeFilling { get; init; } = true;

    public bool AsksAddedShards { get; init; } = true;

    /// <summary>If a tray gets fewer shards, those that stay are filled and asked too.</summary>
    public bool AsksStayingShards { get; init; } = true;

    public bool WaitsForReaders { get; init; } = true;

    public bool DropsAfterCommit { get; init; } = true;
}
