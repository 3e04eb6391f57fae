using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>OPEN4args, RFC 8881 §18.16.</summary>
public readonly record struct Open4Args
{
    /// <summary>The bits of <see cref="Access"/> that are not wishes about delegations.</summary>
    public const uint AccessMask = 0xFF;

    /// <summary>1 to read, 2 to write, and wishes about delegations.</summary>
    public required uint Access { get; init; }

    public uint Deny { get; init; }

    public required Nfs4Owner Owner { get; init; }

    /// <summary>Null to open an existing file.</summary>
    public Nfs4CreateMode? Create { get; init; }

    /// <summary>Only for the exclusive modes.</summary>
    public ulong Verifier { get; init; }

    public Nfs4Attributes Attributes { get; init; }

    public Nfs4Claim Claim { get; init; }

    /// <summary>Only for the claims that have one.</summary>
    public ReadOnlyMemory<byte> Name { get; init; }

    public static Open4Args Read(ref XdrInput input)
    {
        input.ReadUInt32();
        var (access, deny, owner) = (input.ReadUInt32(), input.ReadUInt32(), Nfs4Owner.Read(ref input));
        var create = input.ReadBoolean() ? (Nfs4CreateMode?)input.ReadUpTo((uint)Nfs4CreateMode.ExclusiveWithAttributes) : null;
        var verifier = create >= Nfs4CreateMode.Exclusive ? input.ReadUInt64() : 0;
        var attributes = create is null or Nfs4CreateMode.Exclusive ? default : Nfs4Attributes.Read(ref input);
        var claim = (Nfs4Claim)input.ReadUpTo((uint)Nfs4Claim.EarlierDelegationByHandle);
        return new Open4Args
        {
            Access = access,
            Deny = deny,
            Owner = owner,
            Create = create,
            Verifier = verifier,
            Attributes = attributes,
            Claim = claim,
            Name = ReadName(ref input, claim),
        };
    }

    /// <summary>The claims of delegations have the anonymous stateid.</summary>
    public void Write(XdrWriter writer)
    {
        foreach (var value in (ReadOnlySpan<uint>)[0, Access, Deny]) writer.WriteUInt32(value);
        Owner.Write(writer);
        writer.WriteBoolean(Create is not null);
        if (Create is { } mode) writer.WriteUInt32((uint)mode);
        if (Create >= Nfs4CreateMode.Exclusive) writer.WriteUInt64(Verifier);
        if (Create is not (null or Nfs4CreateMode.Exclusive)) Attributes.Write(writer);
        writer.WriteUInt32((uint)Claim);
        if (Claim == Nfs4Claim.Reclaim) writer.WriteUInt32(0);
        if (Claim is Nfs4Claim.Delegation or Nfs4Claim.DelegationByHandle) Nfs4Stateid.Anonymous.Write(writer);
        if (HasName(Claim)) writer.WriteOpaque(Name.Span);
    }

    private static bool HasName(Nfs4Claim claim) => claim is Nfs4Claim.Name or Nfs4Claim.Delegation or Nfs4Claim.EarlierDelegation;

    private static ReadOnlyMemory<byte> ReadName(ref XdrInput input, Nfs4Claim claim)
    {
        if (claim == Nfs4Claim.Reclaim) input.ReadUInt32();
        if (claim is Nfs4Claim.Delegation or Nfs4Claim.DelegationByHandle) Nfs4Stateid.Read(ref input);
        return HasName(claim) ? input.ReadOpaque() : default;
    }
}

/// <summary>OPEN4resok, without a delegation.</summary>
/// <param name="Refusal">why_no_delegation4, for a client that has said what it wants; otherwise null.</param>
public readonly record struct Open4Res(Nfs4Stateid Stateid, Nfs4Change Directory, uint Flags, Nfs4Bitmap AttributesSet, uint? Refusal)
{
    public const uint PosixLocks = 0x4;
    public const uint MayNotifyLock = 0x20;

    // Of why_no_delegation4, those that nothing follows.
    public const uint NotWanted = 0;
    public const uint NotSupportedForType = 3;
    public const uint Cancelled = 7;

    private const uint NoDelegationWithReason = 3;

    public static Open4Res Read(ref XdrInput input) => new(
        Nfs4Stateid.Read(ref input), Nfs4Change.Read(ref input), input.ReadUInt32(), Nfs4Bitmap.Read(ref input),
        input.ReadUInt32() == NoDelegationWithReason ? input.ReadUInt32() : null);

    public void Write(XdrWriter writer)
    {
        Stateid.Write(writer);
        Directory.Write(writer);
        writer.WriteUInt32(Flags);
        AttributesSet.Write(writer);
        writer.WriteUInt32(Refusal is null ? 0 : NoDelegationWithReason);
        if (Refusal is { } why) writer.WriteUInt32(why);
    }
}

/// <summary>OPEN_DOWNGRADE4args, RFC 8881 §18.18.</summary>
public readonly record struct OpenDowngrade4Args(Nfs4Stateid Stateid, uint Access, uint Deny)
{
    public static OpenDowngrade4Args Read(ref XdrInput input)
    {
        var (stateid, _) = (Nfs4Stateid.Read(ref input), input.ReadUInt32());
        return new(stateid, input.ReadUInt32(), input.ReadUInt32());
    }

    public void Write(XdrWriter writer)
    {
        Stateid.Write(writer);
        foreach (var value in (ReadOnlySpan<uint>)[0, Access, Deny]) writer.WriteUInt32(value);
    }
}

/// <summary>CLOSE4args, RFC 8881 §18.2.</summary>
public readonly record struct Close4Args(Nfs4Stateid Stateid)
{
    public static Close4Args Read(ref XdrInput input)
    {
        input.ReadUInt32();
        return new(Nfs4Stateid.Read(ref input));
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(0);
        Stateid.Write(writer);
    }
}

/// <summary>createmode4.</summary>
public enum Nfs4CreateMode : uint
{
    Unchecked = 0,
    Guarded = 1,
    Exclusive = 2,
    ExclusiveWithAttributes = 3,
}

/// <summary>open_claim_type4.</summary>
public enum Nfs4Claim : uint
{
    Name = 0,
    Reclaim = 1,
    Delegation = 2,
    EarlierDelegation = 3,
    Handle = 4,
    DelegationByHandle = 5,
    EarlierDelegationByHandle = 6,
}
