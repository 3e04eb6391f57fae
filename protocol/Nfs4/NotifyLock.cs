using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>CB_COMPOUND4args with CB_SEQUENCE on the first slot and CB_NOTIFY_LOCK: RFC 8881 §19.2, §20.9 and §20.11.</summary>
/// <remarks>The reply has the form of <see cref="Compound4Res"/>.</remarks>
public readonly record struct NotifyLock4Call(
    uint MinorVersion, UInt128 Session, uint Sequence, ReadOnlyMemory<byte> Handle, Nfs4Owner Owner)
{
    public const uint Version = 1;

    private const uint SequenceOperation = 11;
    private const uint NotifyOperation = 13;

    public static NotifyLock4Call Read(ref XdrInput input)
    {
        var (_, minorVersion, _) = (input.ReadOpaque(), input.ReadUInt32(), input.ReadUInt32());
        if ((input.ReadUInt32(), input.ReadUInt32()) != (2, SequenceOperation)) input.Fail();
        var sequence = Sequence4Args.Read(ref input);
        if ((input.ReadUInt32(), input.ReadUInt32()) != (0, NotifyOperation)) input.Fail();
        return new(minorVersion, sequence.Session, sequence.Sequence, input.ReadOpaque(), Nfs4Owner.Read(ref input));
    }

    /// <summary>The status of CB_SEQUENCE in a reply; null if that is malformed. Only with Ok has the slot advanced.</summary>
    public static Nfs4Status? ReadSequenceStatus(ReadOnlyMemory<byte> results)
    {
        var input = new XdrInput(results);
        var head = Compound4Res.Read(ref input);
        var status = head.Count == 0 ? head.Status : input.ReadUInt32() == SequenceOperation ? (Nfs4Status?)input.ReadUInt32() : null;
        return input.Intact ? status : null;
    }

    public void Write(XdrWriter writer)
    {
        foreach (var value in (ReadOnlySpan<uint>)[0, MinorVersion, 0, 2, SequenceOperation]) writer.WriteUInt32(value);
        new Sequence4Args(Session, Sequence, 0, 0, CacheThis: false).Write(writer);
        writer.WriteUInt32(0);
        writer.WriteUInt32(NotifyOperation);
        writer.WriteOpaque(Handle.Span);
        Owner.Write(writer);
    }
}
