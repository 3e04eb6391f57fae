using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>SETXATTR4args, RFC 8276 §8.4.2. The result is a <see cref="Nfs4Change"/>.</summary>
public readonly record struct SetXattr4Args(uint Option, ReadOnlyMemory<byte> Name, ReadOnlyMemory<byte> Value)
{
    public const uint Either = 0;
    public const uint Create = 1;
    public const uint Replace = 2;

    public static SetXattr4Args Read(ref XdrInput input) => new(input.ReadUInt32(), input.ReadOpaque(), input.ReadOpaque());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(Option);
        writer.WriteOpaque(Name.Span);
        writer.WriteOpaque(Value.Span);
    }
}

/// <summary>LISTXATTRS4args, RFC 8276 §8.4.3.</summary>
/// <remarks>
/// <code>
/// result   cookie | count | name ... | end of list
/// </code>
/// </remarks>
public readonly record struct ListXattrs4Args(ulong Cookie, uint BytesMax)
{
    /// <summary>The size of a result without names.</summary>
    public const int EmptyBytes = 16;

    public static ListXattrs4Args Read(ref XdrInput input) => new(input.ReadUInt64(), input.ReadUInt32());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Cookie);
        writer.WriteUInt32(BytesMax);
    }
}
