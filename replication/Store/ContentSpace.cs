namespace Gateway.Replication.Store;

/// <summary>The space on the nodes that store content, which is the space that deleting content frees. In bytes of clients.</summary>
/// <param name="TotalBytes">What is used plus what still fits.</param>
/// <param name="AvailableBytes">Negative if so much must be freed before anything fits.</param>
public readonly record struct ContentSpace(long TotalBytes, long AvailableBytes)
{
    /// <summary>What fits until a node is back: in the journal of a witness, or on the other nodes. No history goes for it.</summary>
    public long LimitBytes { get; init; } = long.MaxValue;

    /// <summary>The limit is the space of a witness, which stores the journal and no checkpoint.</summary>
    public bool IsLimitOfWitness { get; init; }

    /// <summary>A node is away, so there may be more space when it is back.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Less than 1 if content is coded, because it then takes less space than the copies of new content.</summary>
    public double FreedPerByte { get; init; } = 1;

    /// <summary>What can be written now.</summary>
    public long UsableBytes => Math.Max(0, Math.Min(AvailableBytes, LimitBytes));

    /// <summary>The space without the limit.</summary>
    public StoreSpace OnDataNodes => new(TotalBytes, Math.Max(0, AvailableBytes), Math.Max(0, AvailableBytes));

    /// <summary>The space as clients see it.</summary>
    public StoreSpace ForClients => new(TotalBytes - Math.Max(0, AvailableBytes) + UsableBytes, UsableBytes, UsableBytes);

    /// <summary>About how much more fits when so much content is deleted.</summary>
    public long FreedBy(long deletedBytes) => (long)(deletedBytes * FreedPerByte);
}
