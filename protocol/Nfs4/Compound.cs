using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>COMPOUND4args up to its first operation, RFC 8881 §16.2. Each operation is its number, followed by its arguments.</summary>
public readonly record struct Compound4Args(ReadOnlyMemory<byte> Tag, uint MinorVersion, uint Count)
{
    public static Compound4Args Read(ref XdrInput input) =>
        new(input.ReadOpaque(Nfs4Protocol.OpaqueBytesMax), input.ReadUInt32(), input.ReadUInt32());

    public void Write(XdrWriter writer)
    {
        writer.WriteOpaque(Tag.Span);
        writer.WriteUInt32(MinorVersion);
        writer.WriteUInt32(Count);
    }
}

/// <summary>COMPOUND4res up to its first result. Each result is the number of its operation, a status, and a body.</summary>
public readonly record struct Compound4Res(Nfs4Status Status, ReadOnlyMemory<byte> Tag, uint Count)
{
    public static Compound4Res Read(ref XdrInput input) =>
        new((Nfs4Status)input.ReadUInt32(), input.ReadOpaque(Nfs4Protocol.OpaqueBytesMax), input.ReadUInt32());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Status);
        writer.WriteOpaque(Tag.Span);
        writer.WriteUInt32(Count);
    }
}
