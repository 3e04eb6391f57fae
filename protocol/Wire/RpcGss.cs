namespace Gateway.Protocol.Wire;

/// <summary>rpc_gss_proc_t, RFC 2203 §5.</summary>
public enum RpcGssProcedure : uint
{
    Data = 0,
    Init = 1,
    ContinueInit = 2,
    Destroy = 3,
}

/// <summary>rpc_gss_service_t: how arguments and results are protected. The header is always signed.</summary>
public enum RpcGssProtection : uint
{
    None = 1,
    Integrity = 2,
    Privacy = 3,
}

/// <summary>rpc_gss_cred_t of version 1, RFC 2203 §5. A view of the record.</summary>
public readonly ref struct RpcGssCredential
{
    /// <summary>MAXSEQ: all sequence numbers are below it.</summary>
    public const uint SequenceEnd = 0x8000_0000;

    private const uint Version = 1;

    public RpcGssProcedure Procedure { get; init; }

    public uint Sequence { get; init; }

    /// <summary>Undefined while a context is created, and then not checked.</summary>
    public RpcGssProtection Protection { get; init; }

    public ReadOnlySpan<byte> Handle { get; init; }

    public static bool TryParse(ReadOnlySpan<byte> body, out RpcGssCredential credential)
    {
        var reader = new XdrReader(body);
        if (reader.ReadUInt32() != Version) reader.Fail();
        credential = new RpcGssCredential
        {
            Procedure = (RpcGssProcedure)reader.ReadEnum((uint)RpcGssProcedure.Destroy),
            Sequence = reader.ReadUInt32(),
            Protection = (RpcGssProtection)reader.ReadUInt32(),
            Handle = reader.ReadOpaque(RpcBounds.AuthBytesMax),
        };
        return reader.IsComplete
            && credential is not { Procedure: RpcGssProcedure.Data, Protection: < RpcGssProtection.None or > RpcGssProtection.Privacy };
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteUInt32(Version);
        writer.WriteUInt32((uint)Procedure);
        writer.WriteUInt32(Sequence);
        writer.WriteUInt32((uint)Protection);
        writer.WriteOpaque(Handle);
    }
}

/// <summary>rpc_gss_init_res, RFC 2203 §5.2.3.1.</summary>
public readonly ref struct RpcGssInitRes
{
    /// <summary>Windows limits its tokens to this, however many groups a user has.</summary>
    public const int TokenBytesMax = 64 << 10;

    /// <summary>GSS_S_FAILURE.</summary>
    public const uint Failure = 13 << 16;

    public ReadOnlySpan<byte> Handle { get; init; }

    /// <summary>0 if the context is established.</summary>
    public uint Major { get; init; }

    public uint Minor { get; init; }

    /// <summary>By how many sequence numbers a call may be overtaken.</summary>
    public uint Window { get; init; }

    public ReadOnlySpan<byte> Token { get; init; }

    public static bool TryParse(ReadOnlySpan<byte> results, out RpcGssInitRes result)
    {
        var reader = new XdrReader(results);
        result = new RpcGssInitRes
        {
            Handle = reader.ReadOpaque(RpcBounds.AuthBytesMax),
            Major = reader.ReadUInt32(),
            Minor = reader.ReadUInt32(),
            Window = reader.ReadUInt32(),
            Token = reader.ReadOpaque(TokenBytesMax),
        };
        return reader.IsComplete;
    }

    public void Write(XdrWriter writer)
    {
        writer.WriteOpaque(Handle);
        writer.WriteUInt32(Major);
        writer.WriteUInt32(Minor);
        writer.WriteUInt32(Window);
        writer.WriteOpaque(Token);
    }
}
