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

    /// <summary>Directories with a protection of their own.</summary>
    public IReadOnlyList<ContentClass> Classes { get => field ?? []; init; }

    /// <summary>The highest number that a class has had.</summary>
    public byte LastClass { get; init; }

    /// <summary>The protection that needs the most nodes.</summary>
    public Protection FindWidest() => Classes.Select(own => own.Protection).Prepend(Protection).MaxBy(protection => protection.Width);

    /// <summary>A class that has been removed has the protection and the age of the volume.</summary>
    public ContentClass ClassOf(byte number) =>
        Classes.FirstOrDefault(own => own.Number == number) ?? new ContentClass(number, 0, 0, Protection, ColdAfterSeconds);

    public StorageNode? Find(string node) => Nodes.FirstOrDefault(known => known.Name == node);

    /// <summary>Adds a node, or replaces the one with its name.</summary>
    public VolumeLayout With(StorageNode node) => this with
    {
        Nodes = Find(node.Name) is null ? [.. Nodes, node] : [.. Nodes.Select(known => known.Name == node.Name ? node : known)],
    };
}
