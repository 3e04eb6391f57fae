namespace Gateway.Replication.Trays;

/// <summary>The part of a control record that spreads a volume over its nodes (layout.md). It names every data member too.</summary>
public sealed record VolumeLayout
{
    public const int NodesMax = 256;
    public const long DefaultColdAfterSeconds = 24 * 3600;
    public const long ColdAfterSecondsMax = 3650 * DefaultColdAfterSeconds;

    public required Protection Protection { get; init; }

    /// <summary>The age at which content is coded.</summary>
    public long ColdAfterSeconds { get; init; } = DefaultColdAfterSeconds;

    /// <summary>How many of the nodes are to keep the journal.</summary>
    public required int Voters { get; init; }

    public required IReadOnlyList<StorageNode> Nodes { get; init; }

    public StorageNode? Find(string node) => Nodes.FirstOrDefault(known => known.Name == node);

    /// <summary>Adds a node, or replaces the one with its name.</summary>
    public VolumeLayout With(StorageNode node) => this with
    {
        Nodes = Find(node.Name) is null ? [.. Nodes, node] : [.. Nodes.Select(known => known.Name == node.Name ? node : known)],
    };
}
