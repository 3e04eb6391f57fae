using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>LOCK4args, RFC 8881 §18.10.</summary>
/// <param name="Stateid">That of an open if there is an owner, and otherwise that of the owner's locks.</param>
/// <param name="NewOwner">Null if the owner has a stateid for the file.</param>
public readonly record struct Lock4Args(Nfs4LockType Type, bool IsReclaim, Nfs4LockRange Range, Nfs4Stateid Stateid, Nfs4Owner? NewOwner)
{
    public static Lock4Args Read(ref XdrInput input)
    {
        var (type, isReclaim, range, isNew) =
            (ReadType(ref input), input.ReadBoolean(), Nfs4LockRange.Read(ref input), input.ReadBoolean());
        if (isNew) input.ReadUInt32();
        var (stateid, _) = (Nfs4Stateid.Read(ref input), input.ReadUInt32());
        return new(type, isReclaim, range, stateid, isNew ? Nfs4Owner.Read(ref input) : null);
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Type);
        writer.WriteBoolean(IsReclaim);
        Range.Write(writer);
        writer.WriteBoolean(NewOwner is not null);
        if (NewOwner is not null) writer.WriteUInt32(0);
        Stateid.Write(writer);
        writer.WriteUInt32(0);
        NewOwner?.Write(writer);
    }

    internal static Nfs4LockType ReadType(ref XdrInput input)
    {
        var type = (Nfs4LockType)input.ReadUpTo((uint)Nfs4LockType.WriteAndWait);
        if (type == Nfs4LockType.None) input.Fail();
        return type;
    }
}

/// <summary>LOCKT4args, RFC 8881 §18.11.</summary>
public readonly record struct LockT4Args(Nfs4LockType Type, Nfs4LockRange Range, Nfs4Owner Owner)
{
    public static LockT4Args Read(ref XdrInput input) =>
        new(Lock4Args.ReadType(ref input), Nfs4LockRange.Read(ref input), Nfs4Owner.Read(ref input));

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Type);
        Range.Write(writer);
        Owner.Write(writer);
    }
}

/// <summary>LOCKU4args, RFC 8881 §18.12. The type of the lock has no meaning there.</summary>
public readonly record struct LockU4Args(Nfs4Stateid Stateid, Nfs4LockRange Range)
{
    public static LockU4Args Read(ref XdrInput input)
    {
        _ = (Lock4Args.ReadType(ref input), input.ReadUInt32());
        return new(Nfs4Stateid.Read(ref input), Nfs4LockRange.Read(ref input));
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32((uint)Nfs4LockType.Write);
        writer.WriteUInt32(0);
        Stateid.Write(writer);
        Range.Write(writer);
    }
}

/// <summary>LOCK4denied: a lock that is in the way.</summary>
public readonly record struct Lock4Denied(Nfs4LockRange Range, Nfs4LockType Type, Nfs4Owner Owner)
{
    public static Lock4Denied Read(ref XdrInput input) =>
        new(Nfs4LockRange.Read(ref input), Lock4Args.ReadType(ref input), Nfs4Owner.Read(ref input));

    public void Write(XdrWriter writer)
    {
        Range.Write(writer);
        writer.WriteUInt32((uint)Type);
        Owner.Write(writer);
    }
}

/// <summary>A length of all ones means up to the largest offset.</summary>
public readonly record struct Nfs4LockRange(ulong Offset, ulong Length)
{
    public static Nfs4LockRange All => new(0, ulong.MaxValue);

    /// <summary>RFC 8881 §18.10.3.</summary>
    public bool IsValid => Length != 0 && (Length == ulong.MaxValue || Length <= ulong.MaxValue - Offset);

    public static Nfs4LockRange Read(ref XdrInput input) => new(input.ReadUInt64(), input.ReadUInt64());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Offset);
        writer.WriteUInt64(Length);
    }
}

/// <summary>nfs_lock_type4.</summary>
public enum Nfs4LockType : uint
{
    None = 0,
    Read = 1,
    Write = 2,
    ReadAndWait = 3,
    WriteAndWait = 4,
}
