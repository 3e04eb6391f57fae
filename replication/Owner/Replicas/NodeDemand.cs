using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>The free space of one node of a volume, and how much of it the volume needs.</summary>
/// <param name="Node">Name of the node.</param>
/// <param name="FreeSpace">The space that the node last reported.</param>
/// <param name="Copies">Bytes that the node writes for each byte of a client, immediately or later when it is healed.</param>
internal sealed record NodeDemand(string Node, NodeFreeSpace FreeSpace, int Copies)
{
    /// <summary>Bytes of the slices that the node has.</summary>
    public long KeptBytes { get; init; }

    /// <summary>Bytes of the slices that the node is owed.</summary>
    public long OwedBytes { get; init; }

    /// <summary>The node accepts nothing, however much space it reports.</summary>
    public bool IsFull { get; init; }

    /// <summary>
    /// How many bytes of clients still fit on this node. Other nodes on the same file system write their copies too, and use up
    /// the same space. Negative if they are owed more than fits, or if the reserve is not whole.
    /// </summary>
    public long ShareOf(IEnumerable<NodeDemand> all)
    {
        var (space, copies) = (FreeSpace.SharedBytes, 0);
        foreach (var demand in all.Where(IsBeside))
        {
            space += demand.FreeSpace.OwnBytes - demand.OwedBytes;
            copies += demand.Copies;
        }

        var share = space / Math.Max(1, copies);
        return IsFull ? Math.Min(share, -OwedBytes) : share;
    }

    public bool IsBeside(NodeDemand other) =>
        other.Node == Node || (FreeSpace.FileSystem != Guid.Empty && other.FreeSpace.FileSystem == FreeSpace.FileSystem);
}
