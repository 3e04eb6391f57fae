namespace Gateway.Replication.Wire;

/// <summary>Requests the node's volumes that had an owner. Understood since version 3 of the protocol.</summary>
/// <param name="Volume">The volume of the link.</param>
public readonly record struct HeldVolumesRequest(Guid Volume) : IWireMessage<HeldVolumesRequest>
{
    public void Write(WireWriter writer) => writer.WriteGuid(Volume);

    public static HeldVolumesRequest Read(ref WireReader reader) => new(reader.ReadGuid());
}

/// <summary>The volumes of which a node has copies that an owner has used.</summary>
public readonly record struct HeldVolumes(ReadOnlyMemory<Guid> Volumes) : IWireMessage<HeldVolumes>
{
    private const int GuidBytes = 16;

    public void Write(WireWriter writer)
    {
        writer.WriteInt32(Volumes.Length);
        foreach (var volume in Volumes.Span) writer.WriteGuid(volume);
    }

    public static HeldVolumes Read(ref WireReader reader)
    {
        var volumes = new Guid[reader.ReadCount(FrameLimits.VolumesMax, GuidBytes)];
        for (var at = 0; at < volumes.Length; at++) volumes[at] = reader.ReadGuid();
        return new HeldVolumes(volumes);
    }
}
