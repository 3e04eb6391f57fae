namespace Gateway.FileSystem;

/// <summary>Limits on the opens of one volume.</summary>
public sealed record OpenTableOptions
{
    /// <summary>Opens of all clients together.</summary>
    public int OpensMax { get; init; } = 1 << 20;

    /// <summary>Persistent opens of all clients together, each of which is a row. Further opens are not made persistent.</summary>
    public int PersistentOpensMax { get; init; } = 1 << 16;

    /// <summary>Persistent opens of one user.</summary>
    public int PersistentOpensOfUserMax { get; init; } = 1 << 14;

    /// <summary>Saved durable opens of all clients together. A takeover has to restore them all. Further opens are not saved.</summary>
    public int SavedOpensMax { get; init; } = 1 << 14;

    /// <summary>Saved durable opens of one user.</summary>
    public int SavedOpensOfUserMax { get; init; } = 1 << 12;

    /// <summary>The time that a client has to acknowledge a break before its caching is revoked (MS-SMB2 3.3.2.1).</summary>
    public TimeSpan BreakTimeout { get; init; } = TimeSpan.FromSeconds(35);

    /// <summary>The delay until clients with opens see the time of an open's first write.</summary>
    public TimeSpan WriteTimeDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The longest time that the times of its later writes are held back.</summary>
    public TimeSpan WriteTimeDelayMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Byte-range locks of one open.</summary>
    public int LocksPerOpenMax { get; init; } = 1 << 16;

    /// <summary>Byte-range locks of all opens of a file.</summary>
    public int LocksPerFileMax { get; init; } = 1 << 18;
}
