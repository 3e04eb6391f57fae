using Gateway.Replication.Disks;

namespace Gateway.Replication.Wire;

public readonly record struct NodeDiskRequest : IWireMessage<NodeDiskRequest>
{
    public void Write(WireWriter writer)
    {
    }

    public static NodeDiskRequest Read(ref WireReader reader) => default;
}

/// <summary>The kind of a node's disk.</summary>
public readonly record struct NodeDisk(DiskKind Kind) : IWireMessage<NodeDisk>
{
    public void Write(WireWriter writer) => writer.WriteByte((byte)Kind);

    public static NodeDisk Read(ref WireReader reader) => new((DiskKind)reader.ReadByte() is <= DiskKind.Hdd and var kind ? kind : default);
}
