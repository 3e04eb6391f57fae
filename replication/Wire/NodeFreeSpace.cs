namespace Gateway.Replication.Wire;

/// <summary>Requests the free space for slices of the volume, and its file system. Understood since version 3 of the protocol.</summary>
public readonly record struct NodeFreeSpaceRequest(Guid Volume) : IWireMessage<NodeFreeSpaceRequest>
{
    public void Write(WireWriter writer) => writer.WriteGuid(Volume);

    public static NodeFreeSpaceRequest Read(ref WireReader reader) => new(reader.ReadGuid());
}

/// <summary>Space for slices of one volume on a node, beyond its reserve.</summary>
/// <param name="FileSystem">The same for all nodes that share a file system; empty when the node cannot tell.</param>
/// <param name="SharedBytes">On the file system, shared with all its other users. Negative if so much of the reserve is missing.</param>
/// <param name="OwnBytes">Set aside for this node's slices already.</param>
public sealed record NodeFreeSpace(Guid FileSystem, long SharedBytes, long OwnBytes) : IWireMessage<NodeFreeSpace>
{
    /// <summary>What is known of a node that cannot be asked: as if it had its file system for itself.</summary>
    public static NodeFreeSpace Of(NodeCondition condition) => new(Guid.Empty, condition.AvailableBytes, 0);

    public void Write(WireWriter writer)
    {
        writer.WriteGuid(FileSystem);
        writer.WriteInt64(SharedBytes);
        writer.WriteInt64(OwnBytes);
    }

    public static NodeFreeSpace Read(ref WireReader reader) => new(reader.ReadGuid(), reader.ReadInt64(), reader.ReadInt64());
}
