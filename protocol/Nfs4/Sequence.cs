using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>SEQUENCE4args, RFC 8881 §18.46.</summary>
public readonly record struct Sequence4Args(UInt128 Session, uint Sequence, uint Slot, uint HighestSlot, bool CacheThis)
{
    public static Sequence4Args Read(ref XdrInput input) =>
        new(input.ReadUInt128(), input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt32(), input.ReadBoolean());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt128(Session);
        writer.WriteUInt32(Sequence);
        writer.WriteUInt32(Slot);
        writer.WriteUInt32(HighestSlot);
        writer.WriteBoolean(CacheThis);
    }
}

/// <summary>SEQUENCE4resok. The target for the highest slot is always the highest slot.</summary>
public readonly record struct Sequence4Res(UInt128 Session, uint Sequence, uint Slot, uint HighestSlot, Nfs4SessionFaults Faults)
{
    public const int Bytes = 36;

    public static Sequence4Res Read(ref XdrInput input)
    {
        var (session, sequence, slot, highest, _) =
            (input.ReadUInt128(), input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt32());
        return new(session, sequence, slot, highest, (Nfs4SessionFaults)input.ReadUInt32());
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt128(Session);
        foreach (var value in (ReadOnlySpan<uint>)[Sequence, Slot, HighestSlot, HighestSlot, (uint)Faults]) writer.WriteUInt32(value);
    }
}

/// <summary>Some of SEQ4_STATUS_*.</summary>
[Flags]
public enum Nfs4SessionFaults : uint
{
    None = 0,

    /// <summary>The client is to bind a connection to the back channel of the session.</summary>
    CallbackPathDown = 0x200,

    /// <summary>The client is to create another session.</summary>
    BackChannelFault = 0x400,
}
