namespace Gateway.Network.Sockets;

/// <summary>The memory that the clients of all protocols together may use for their requests and replies.</summary>
internal sealed class TransferMemory(long requestBytesMax, long replyBytesMax)
{
    public const long RequestBytesMin = 56 << 20;

    public const long ReplyBytesMin = 56 << 20;

    public TransferMemory()
        : this(RequestBytesMin, ReplyBytesMin)
    {
    }

    public TransferBudget Requests { get; } = new(requestBytesMax);

    /// <summary>
    /// Separate from the budget of the requests, because a message keeps its request while it waits for reply memory. Holders of reply
    /// memory always return it.
    /// </summary>
    public TransferBudget Replies { get; } = new(replyBytesMax);

    /// <summary>The bytes that are used for requests and reserved for replies now.</summary>
    public long HeldBytes => Requests.Used + Replies.Used;

    /// <summary>True if a connection is waiting for memory.</summary>
    public bool IsWanted => Requests.IsWantedByOthers || Replies.IsWantedByOthers;

    /// <summary>
    /// How many bytes one connection may use now: its own limit, but no more than is still free for all others. So a few busy
    /// connections leave room for the rest, and a single one can use its whole limit.
    /// </summary>
    public long ShareBytes(long connectionBytesMax) => Math.Min(connectionBytesMax, Math.Min(Requests.Free, Replies.Free));
}
