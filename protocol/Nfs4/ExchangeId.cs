using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>EXCHANGE_ID4args, RFC 8881 §18.35. The details of the protection and the name of the implementation are skipped.</summary>
public readonly record struct ExchangeId4Args(ulong Verifier, ReadOnlyMemory<byte> Name, uint Flags, Nfs4StateProtection Protection)
{
    /// <summary>EXCHGID4_FLAG_UPD_CONFIRMED_REC_A.</summary>
    public const uint Update = 0x4000_0000;

    /// <summary>The flags that a client may set: for referrals, migration, binding to principals, the roles in pNFS, and this.</summary>
    public const uint KnownFlags = 0x0007_0103 | Update;

    private const int AlgorithmsMax = 64;

    public static ExchangeId4Args Read(ref XdrInput input)
    {
        var args = new ExchangeId4Args(
            input.ReadUInt64(), input.ReadOpaque(Nfs4Protocol.OpaqueBytesMax), input.ReadUInt32(), (Nfs4StateProtection)input.ReadUpTo(2));
        if (args.Protection != Nfs4StateProtection.None) _ = (Nfs4Bitmap.Read(ref input), Nfs4Bitmap.Read(ref input));
        if (args.Protection == Nfs4StateProtection.Ssv)
        {
            for (var list = 0; list < 2; list++)
            {
                for (var left = input.ReadUpTo(AlgorithmsMax); left > 0; left--) input.ReadOpaque();
            }

            input.ReadUInt64();
        }

        if (input.ReadBoolean()) _ = (input.ReadOpaque(), input.ReadOpaque(), Nfs4Time.Read(ref input));
        return args;
    }

    /// <summary>Without protection.</summary>
    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Verifier);
        writer.WriteOpaque(Name.Span);
        writer.WriteUInt32(Flags);
        writer.WriteUInt32((uint)Nfs4StateProtection.None);
        writer.WriteUInt32(0);
    }
}

/// <summary>EXCHANGE_ID4resok, without protection and without the name of the implementation.</summary>
public readonly record struct ExchangeId4Res(
    ulong Client, uint Sequence, uint Flags, ReadOnlyMemory<byte> ServerOwner, ReadOnlyMemory<byte> ServerScope)
{
    public const uint SupportsReferrals = 0x1;
    public const uint WithoutPnfs = 0x1_0000;
    public const uint Confirmed = 0x8000_0000;

    public static ExchangeId4Res Read(ref XdrInput input)
    {
        var (client, sequence, flags, _, _) =
            (input.ReadUInt64(), input.ReadUInt32(), input.ReadUInt32(), input.ReadUpTo(0), input.ReadUInt64());
        var result = new ExchangeId4Res(client, sequence, flags, input.ReadOpaque(), input.ReadOpaque());
        if (input.ReadBoolean()) _ = (input.ReadOpaque(), input.ReadOpaque(), Nfs4Time.Read(ref input));
        return result;
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Client);
        writer.WriteUInt32(Sequence);
        writer.WriteUInt32(Flags);
        writer.WriteUInt32((uint)Nfs4StateProtection.None);
        writer.WriteUInt64(0);
        writer.WriteOpaque(ServerOwner.Span);
        writer.WriteOpaque(ServerScope.Span);
        writer.WriteUInt32(0);
    }
}

/// <summary>state_protect_how4.</summary>
public enum Nfs4StateProtection : uint
{
    None = 0,
    MachineCredential = 1,
    Ssv = 2,
}
