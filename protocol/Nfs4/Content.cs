using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>READ4args, RFC 8881 §18.22. The result is a boolean for the end of the file, and the bytes.</summary>
public readonly record struct Read4Args(Nfs4Stateid Stateid, ulong Offset, uint Count)
{
    public static Read4Args Read(ref XdrInput input) => new(Nfs4Stateid.Read(ref input), input.ReadUInt64(), input.ReadUInt32());

    public void Write(XdrWriter writer)
    {
        Stateid.Write(writer);
        writer.WriteUInt64(Offset);
        writer.WriteUInt32(Count);
    }
}

/// <summary>WRITE4args, RFC 8881 §18.32.</summary>
/// <param name="Stability">stable_how4: 0 for unstable, 1 for the data, 2 for the whole file.</param>
public readonly record struct Write4Args(Nfs4Stateid Stateid, ulong Offset, uint Stability, ReadOnlyMemory<byte> Content)
{
    public static Write4Args Read(ref XdrInput input) =>
        new(Nfs4Stateid.Read(ref input), input.ReadUInt64(), input.ReadUpTo(2), input.ReadOpaque());

    public void Write(XdrWriter writer)
    {
        Stateid.Write(writer);
        writer.WriteUInt64(Offset);
        writer.WriteUInt32(Stability);
        writer.WriteOpaque(Content.Span);
    }
}

/// <summary>WRITE4resok.</summary>
public readonly record struct Write4Res(uint Count, uint Stability, ulong Verifier)
{
    public static Write4Res Read(ref XdrInput input) => new(input.ReadUInt32(), input.ReadUpTo(2), input.ReadUInt64());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(Count);
        writer.WriteUInt32(Stability);
        writer.WriteUInt64(Verifier);
    }
}
