using Gateway.Protocol.Wire;

namespace Gateway.Protocol.Nfs4;

/// <summary>CREATE_SESSION4args, RFC 8881 §18.36.</summary>
public readonly record struct CreateSession4Args(
    ulong Client, uint Sequence, Nfs4SessionOptions Options, Nfs4Channel Fore, Nfs4Channel Back, Nfs4Callback Callback)
{
    public static CreateSession4Args Read(ref XdrInput input) => new(
        input.ReadUInt64(), input.ReadUInt32(), (Nfs4SessionOptions)input.ReadUInt32(), Nfs4Channel.Read(ref input),
        Nfs4Channel.Read(ref input), Nfs4Callback.Read(ref input));

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt64(Client);
        writer.WriteUInt32(Sequence);
        writer.WriteUInt32((uint)Options);
        Fore.Write(writer);
        Back.Write(writer);
        Callback.Write(writer);
    }
}

/// <summary>CREATE_SESSION4resok.</summary>
public readonly record struct CreateSession4Res(
    UInt128 Session, uint Sequence, Nfs4SessionOptions Options, Nfs4Channel Fore, Nfs4Channel Back)
{
    public static CreateSession4Res Read(ref XdrInput input) => new(
        input.ReadUInt128(), input.ReadUInt32(), (Nfs4SessionOptions)input.ReadUInt32(), Nfs4Channel.Read(ref input),
        Nfs4Channel.Read(ref input));

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt128(Session);
        writer.WriteUInt32(Sequence);
        writer.WriteUInt32((uint)Options);
        Fore.Write(writer);
        Back.Write(writer);
    }
}

/// <summary>channel_attrs4, without padding of headers and without RDMA. Sizes include the headers of RPC.</summary>
public readonly record struct Nfs4Channel(uint RequestBytesMax, uint ReplyBytesMax, uint CachedBytesMax, uint OperationsMax, uint Slots)
{
    public static Nfs4Channel Read(ref XdrInput input)
    {
        input.ReadUInt32();
        var channel = new Nfs4Channel(input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt32(), input.ReadUInt32());
        if (input.ReadBoolean()) input.ReadUInt32();
        return channel;
    }

    /// <summary>The lower of each pair of limits.</summary>
    public Nfs4Channel Within(Nfs4Channel other) => new(
        Math.Min(RequestBytesMax, other.RequestBytesMax), Math.Min(ReplyBytesMax, other.ReplyBytesMax),
        Math.Min(CachedBytesMax, other.CachedBytesMax), Math.Min(OperationsMax, other.OperationsMax), Math.Min(Slots, other.Slots));

    public void Write(XdrWriter writer)
    {
        foreach (var value in (ReadOnlySpan<uint>)[0, RequestBytesMax, ReplyBytesMax, CachedBytesMax, OperationsMax, Slots, 0])
            writer.WriteUInt32(value);
    }
}

/// <summary>The program for callbacks and its callback_sec_parms4: BACKCHANNEL_CTL4args, RFC 8881 §18.33.</summary>
/// <param name="Credentials">The first of AUTH_NONE or AUTH_SYS; null if the client offers neither.</param>
public readonly record struct Nfs4Callback(uint Program, RpcCredentials? Credentials)
{
    private const int OffersMax = 16;

    public static Nfs4Callback Read(ref XdrInput input)
    {
        var (program, first) = (input.ReadUInt32(), (RpcCredentials?)null);
        for (var left = input.ReadUpTo(OffersMax); left > 0; left--)
        {
            var offered = ReadOffer(ref input);
            first ??= offered;
        }

        return new(program, first);
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(Program);
        writer.WriteBoolean(Credentials is not null);
        if (Credentials is null) return;
        writer.WriteUInt32((uint)Credentials.Flavor);
        writer.Advance(Credentials.WriteBody(writer.GetSpan(RpcBounds.AuthBytesMax)));
    }

    private static RpcCredentials? ReadOffer(ref XdrInput input)
    {
        switch ((RpcAuthFlavor)input.ReadUInt32())
        {
            case RpcAuthFlavor.None:
                return RpcCredentials.None;
            case RpcAuthFlavor.Sys:
                var body = input.Rest;
                _ = (input.ReadUInt32(), input.ReadOpaque(RpcBounds.MachineNameBytesMax), input.ReadUInt64());
                input.Take(sizeof(uint) * (int)input.ReadUpTo(RpcBounds.GroupsMax));
                return input.Intact && RpcCredentials.TryParseSys(body.Span[..^input.Rest.Length], out var sys) ? sys : null;
            case RpcAuthFlavor.Gss:
                _ = (input.ReadUInt32(), input.ReadOpaque(), input.ReadOpaque());
                return null;
            default:
                input.Fail();
                return null;
        }
    }
}

/// <summary>CREATE_SESSION4_FLAG_*.</summary>
[Flags]
public enum Nfs4SessionOptions : uint
{
    None = 0,
    Persist = 1,
    BackChannel = 2,
    Rdma = 4,
}

/// <summary>BIND_CONN_TO_SESSION4args and its result, which has the same form: RFC 8881 §18.34.</summary>
public readonly record struct BindConnection4(UInt128 Session, uint Direction, bool UsesRdma)
{
    public const uint Fore = 1;
    public const uint Back = 2;

    /// <summary>In a request: the fore channel, or both.</summary>
    public const uint Both = 3;
    public const uint BackOrBoth = 7;

    public static BindConnection4 Read(ref XdrInput input) => new(input.ReadUInt128(), input.ReadUInt32(), input.ReadBoolean());

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt128(Session);
        writer.WriteUInt32(Direction);
        writer.WriteBoolean(UsesRdma);
    }
}
