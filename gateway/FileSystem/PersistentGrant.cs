namespace Gateway.FileSystem;

/// <summary>
/// The terms of a persistent open (MS-SMB2 3.3.1.10, IsPersistent and related fields). Such an open outlives its connection and its
/// gateway: the open, its locks and its caching are rows of the volume.
/// </summary>
public sealed record PersistentGrant
{
    /// <summary>A share's name in UTF-8.</summary>
    public const int ShareBytesMax = 255;

    /// <summary>Identifies the open for the lifetime of the volume. From <c>OpenTable.TakePersistentIdAsync</c>.</summary>
    public required ulong Id { get; init; }

    /// <summary>The client's identifier of the request that created the open.</summary>
    public required Guid CreateGuid { get; init; }

    /// <summary>The name of the share; at most <see cref="ShareBytesMax"/> bytes in UTF-8.</summary>
    public required string Share { get; init; }

    /// <summary>How long the open waits for its client, in whole milliseconds.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>
    /// The open is only durable: its client was promised nothing beyond the gateway, and no other client waits for it (ADR 36). Its id is
    /// random, and its <see cref="CreateGuid"/> is empty in version 1.
    /// </summary>
    public bool IsSaved { get; init; }

    /// <summary>The application instance that created the open, on whichever client it runs.</summary>
    public Guid? Application { get; init; }

    /// <summary>Only a higher version of the application may take the file over.</summary>
    public UInt128? ApplicationVersion { get; init; }
}
