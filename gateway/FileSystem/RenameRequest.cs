namespace Gateway.FileSystem;

/// <summary>A rename that succeeds only if the name still refers to the inode that the caller has open.</summary>
public sealed record RenameRequest
{
    public required InodeId From { get; init; }

    /// <summary>As stored, byte for byte.</summary>
    public required ReadOnlyMemory<byte> FromName { get; init; }

    /// <summary>The status is NoEntry when the name refers to another inode.</summary>
    public required InodeId Expected { get; init; }

    public required InodeId To { get; init; }

    /// <summary>The new name, as it will be stored.</summary>
    public required ReadOnlyMemory<byte> ToName { get; init; }

    /// <summary>True to replace an existing name; otherwise the status is Exists.</summary>
    public bool Replace { get; init; }

    /// <summary>How a conflicting name is found. Another spelling of the inode's own name is never a conflict.</summary>
    public NameMatch Match { get; init; }
}
