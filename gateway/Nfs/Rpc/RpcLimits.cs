namespace Gateway.Nfs.Rpc;

/// <summary>The limits of the RPC server. Work beyond them waits in the client's socket, or closes the connection.</summary>
internal sealed record RpcLimits
{
    /// <summary>A 1 MiB WRITE or READ with its headers, and slack. A longer record closes the connection.</summary>
    public const int RecordBytesMax = (1 << 20) + (64 << 10);

    /// <summary>Old clients send 8 KiB fragments; a record in more than this many fragments closes the connection.</summary>
    public const int FragmentsMax = 1024;

    /// <summary>Results of one call. A program that writes more is at fault.</summary>
    public const int ReplyBytesMax = (1 << 20) + (64 << 10);

    /// <summary>Accounted for each request besides its own bytes.</summary>
    public const int RequestOverheadBytes = 2048;

    /// <summary>Open connections; further ones are closed at once.</summary>
    public int ConnectionsMax { get; init; } = 16_384;

    /// <summary>Contexts of RPCSEC_GSS. A further one displaces one of the principal that has the most.</summary>
    public int GssContextsMax { get; init; } = 16_384;

    /// <summary>Those of one principal, which needs one on each machine.</summary>
    public int PrincipalContextsMax { get; init; } = 2048;

    /// <summary>TLS handshakes in progress. The connections of further ones are closed.</summary>
    public int HandshakesMax { get; init; } = 512;

    /// <summary>Those of one address.</summary>
    public int AddressHandshakesMax { get; init; } = 64;

    public TimeSpan HandshakeMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Requests of one connection that are running or whose reply is not sent yet.</summary>
    public int ConnectionRequestsMax { get; init; } = 1024;

    /// <summary>Bytes of those requests and of the replies reserved for them.</summary>
    public long ConnectionBytesMax { get; init; } = 32 << 20;

    /// <summary>
    /// A peer that makes no progress for this long in the middle of a record, or does not read its replies, is disconnected.
    /// </summary>
    public TimeSpan StallMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The same while other connections wait for the memory that such peers hold: 2 MiB of replies, the most that is sent at once, in this
    /// time is a link of 4 Mbit/s.
    /// </summary>
    public TimeSpan StallWantedMax { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>A connection without a request for this long is closed; clients reconnect by themselves.</summary>
    public TimeSpan IdleMax { get; init; } = TimeSpan.FromHours(1);
}
