using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>fattr4, RFC 8881 §3.3.8. The values stay encoded, because only a reader that knows all of them can find one.</summary>
public readonly record struct Nfs4Attributes(Nfs4Bitmap Mask, ReadOnlyMemory<byte> Values)
{
    public static Nfs4Attributes Read(ref XdrInput input) => new(Nfs4Bitmap.Read(ref input), input.ReadOpaque());

    public void Write(XdrWriter writer)
    {
        Mask.Write(writer);
        writer.WriteOpaque(Values.Span);
    }
}

/// <summary>stateid4, RFC 8881 §3.3.12. Its twelve opaque bytes are <paramref name="Head"/> and <paramref name="Tail"/>.</summary>
public readonly record struct Nfs4Stateid(uint Sequence, uint Head, ulong Tail)
{
    public const int Bytes = 16;

    // The special ones of RFC 8881 §8.2.3.
    public static Nfs4Stateid Anonymous => default;

    public static Nfs4Stateid ReadBypass => new(uint.MaxValue, uint.MaxValue, ulong.MaxValue);

    public static Nfs4Stateid Current => new(1, 0, 0);

    public static Nfs4Stateid Invalid => new(uint.MaxValue, 0, 0);

    public static Nfs4Stateid Read(ref XdrInput input) => new(input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt64());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(Sequence);
        writer.WriteUInt32(Head);
        writer.WriteUInt64(Tail);
    }
}

/// <summary>change_info4, RFC 8881 §3.3.9.</summary>
public readonly record struct Nfs4Change(bool IsAtomic, ulong Before, ulong After)
{
    public static Nfs4Change Read(ref XdrInput input) => new(input.ReadBoolean(), input.ReadUInt64(), input.ReadUInt64());

    public void Write(XdrWriter writer)
    {
        writer.WriteBoolean(IsAtomic);
        writer.WriteUInt64(Before);
        writer.WriteUInt64(After);
    }
}

/// <summary>nfstime4, RFC 8881 §3.3.1.</summary>
public readonly record struct Nfs4Time(long Seconds, uint Nanoseconds)
{
    public bool IsValid => Nanoseconds < 1_000_000_000;

    public static Nfs4Time Read(ref XdrInput input) => new(unchecked((long)input.ReadUInt64()), input.ReadUInt32());

    public void Write(XdrWriter writer)
    {
        writer.WriteInt64(Seconds);
        writer.WriteUInt32(Nanoseconds);
    }
}

/// <summary>state_owner4, RFC 8881 §3.3.10. A server ignores the client id of a request, and takes that of its session.</summary>
public readonly record struct Nfs4Owner(ulong Client, ReadOnlyMemory<byte> Name)
{
    public static Nfs4Owner Read(ref XdrInput input) => new(input.ReadUInt64(), input.ReadOpaque(Nfs4Protocol.OpaqueBytesMax));

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Client);
        writer.WriteOpaque(Name.Span);
    }
}

/// <summary>nfs_ftype4, RFC 8881 §3.2.</summary>
public enum Nfs4FileType : uint
{
    None = 0,
    File = 1,
    Directory = 2,
    BlockDevice = 3,
    CharacterDevice = 4,
    SymbolicLink = 5,
    Socket = 6,
    Fifo = 7,
}
