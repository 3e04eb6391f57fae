using System.Collections.Immutable;

namespace Gateway.Replication.Trays;

/// <summary>The row of a tray: where its slices are.</summary>
/// <param name="OpenedSecond">Since 1970. It decides when the tray is cold.</param>
/// <param name="Shards">Those that are read. They have the same k, and each is on another node.</param>
public sealed record Tray(TrayId Id, long OpenedSecond, ImmutableArray<Shard> Shards)
{
    /// <summary>Shards that are being filled, and count for nothing yet.</summary>
    public ImmutableArray<Shard> Pending { get; init; } = [];

    /// <summary>No shard has had this number or a higher one.</summary>
    public uint NextNumber { get; init; } = 1;

    /// <summary>The number of its <see cref="ContentClass"/>.</summary>
    public byte Class { get; init; }

    /// <summary>Its slices are below <see cref="Tiers.SmallBytes"/> on average. This is counted, and not part of the row.</summary>
    public bool IsSmall { get; init; }

    public Protection Protection => new(Shards[0].DataColumns, Shards.Length - Shards[0].DataColumns);

    public IEnumerable<Shard> AllShards => Shards.Concat(Pending);

    /// <summary>
    /// True if a node's shard with this number is not needed and never will be. That also holds if this row is outdated, because it
    /// passes no judgment on later numbers.
    /// </summary>
    public bool HasGivenUp(string node, uint number) =>
        number < NextNumber && !AllShards.Any(shard => shard.Number == number && shard.Node == node);
}
