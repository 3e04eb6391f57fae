using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>ALLOCATE4args and DEALLOCATE4args, RFC 7862 §15.1 and §15.4.</summary>
public readonly record struct Allocate4Args(Nfs4Stateid Stateid, ulong Offset, ulong Length)
{
    public static Allocate4Args Read(ref XdrInput input) => new(Nfs4Stateid.Read(ref input), input.ReadUInt64(), input.ReadUInt64());

    public void Write(XdrWriter writer)
    {
        Stateid.Write(writer);
        writer.WriteUInt64(Offset);
        writer.WriteUInt64(Length);
    }
}

/// <summary>SEEK4args, RFC 7862 §15.11. The result is a boolean for the end of the file, and an offset.</summary>
public readonly record struct Seek4Args(Nfs4Stateid Stateid, ulong Offset, uint What)
{
    public const uint Data = 0;
    public const uint Hole = 1;

    public static Seek4Args Read(ref XdrInput input) => new(Nfs4Stateid.Read(ref input), input.ReadUInt64(), input.ReadUInt32());

    public void Write(XdrWriter writer)
    {
        Stateid.Write(writer);
        writer.WriteUInt64(Offset);
        writer.WriteUInt32(What);
    }
}

/// <summary>CLONE4args, RFC 7862 §15.13. The source is the saved file, and the target the current one.</summary>
/// <param name="Count">0 for all up to the end of the source.</param>
public readonly record struct Clone4Args(Nfs4Stateid Source, Nfs4Stateid Target, ulong SourceOffset, ulong TargetOffset, ulong Count)
{
    public static Clone4Args Read(ref XdrInput input) =>
        new(Nfs4Stateid.Read(ref input), Nfs4Stateid.Read(ref input), input.ReadUInt64(), input.ReadUInt64(), input.ReadUInt64());

    public void Write(XdrWriter writer)
    {
        Source.Write(writer);
        Target.Write(writer);
        foreach (var value in (ReadOnlySpan<ulong>)[SourceOffset, TargetOffset, Count]) writer.WriteUInt64(value);
    }
}

/// <summary>COPY4args, RFC 7862 §15.2. A consecutive, synchronous copy meets all that a client can demand, so that is skipped.</summary>
/// <param name="IsFromOtherServer">It is not written.</param>
public readonly record struct Copy4Args(Clone4Args Range, bool IsFromOtherServer = false)
{
    private const int ServersMax = 16;
    private const uint NetworkAddress = 3;

    public static Copy4Args Read(ref XdrInput input)
    {
        var (range, _, _, servers) = (Clone4Args.Read(ref input), input.ReadBoolean(), input.ReadBoolean(), input.ReadUpTo(ServersMax));
        for (var left = servers; left > 0; left--)
        {
            if (input.ReadUpTo(NetworkAddress) == NetworkAddress) input.ReadOpaque();
            input.ReadOpaque();
        }

        return new(range, servers > 0);
    }

    public void Write(XdrWriter writer)
    {
        Range.Write(writer);
        foreach (var value in (ReadOnlySpan<uint>)[1, 1, 0]) writer.WriteUInt32(value);
    }
}

/// <summary>COPY4resok of a consecutive, synchronous copy.</summary>
/// <param name="Stability">As in <see cref="Write4Args"/>.</param>
public readonly record struct Copy4Res(ulong Count, uint Stability, ulong Verifier)
{
    public static Copy4Res Read(ref XdrInput input)
    {
        input.ReadUpTo(0);
        var result = new Copy4Res(input.ReadUInt64(), input.ReadUpTo(2), input.ReadUInt64());
        _ = (input.ReadBoolean(), input.ReadBoolean());
        return result;
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(0);
        writer.WriteUInt64(Count);
        writer.WriteUInt32(Stability);
        writer.WriteUInt64(Verifier);
        writer.WriteBoolean(true);
        writer.WriteBoolean(true);
    }
}
