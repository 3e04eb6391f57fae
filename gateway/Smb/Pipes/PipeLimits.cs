namespace Gateway.Smb.Pipes;

/// <summary>Limits on the resources that clients can hold through pipes.</summary>
internal static class PipeLimits
{
    /// <summary>Open pipes of the server. A client has one or two at a time.</summary>
    public const int PipesMax = 4096;

    /// <summary>The PDU size that we send and advertise, as Windows and Samba do.</summary>
    public const int FragmentBytes = 4280;

    /// <summary>The largest accepted PDU. Some clients start with their own size.</summary>
    public const int FragmentBytesMax = 5840;

    /// <summary>The PDU size that every client must accept, MS-RPCE 3.3.1.5.3 (MustRecvFragSize).</summary>
    public const int FragmentBytesMin = 1432;

    /// <summary>Bytes of the parameters of one call, all fragments together.</summary>
    public const int CallBytesMax = 64 << 10;

    /// <summary>Interfaces bound in one association, and context handles open in it.</summary>
    public const int ContextsMax = 32;

    /// <summary>The bytes of unread replies at which further calls are refused.</summary>
    public const int UnreadBytesMax = 64 << 10;
}
