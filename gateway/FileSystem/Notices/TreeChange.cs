namespace Gateway.FileSystem.Notices;

/// <summary>One change of a name, or of the inode that it refers to.</summary>
public sealed record TreeChange
{
    public required TreeChangeKind Kind { get; init; }

    public required ChangedParts Parts { get; init; }

    /// <summary>The inode concerned; for a stream, its file.</summary>
    public required InodeId Inode { get; init; }

    public InodeType Type { get; init; }

    /// <summary>The directory of the name; for a rename, the target. An inode with several names is reported under the newest.</summary>
    public required InodeId Directory { get; init; }

    public required ReadOnlyMemory<byte> Name { get; init; }

    /// <summary>Renames only: the source directory.</summary>
    public InodeId FromDirectory { get; init; }

    /// <summary>Renames only: the old name of the file or stream.</summary>
    public ReadOnlyMemory<byte> FromName { get; init; }

    /// <summary>For changes of streams: the name of the stream.</summary>
    public ReadOnlyMemory<byte> Stream { get; init; }

    /// <summary>Removals only: the inode has no other name. It is deleted now, or with its last open.</summary>
    public bool IsLastName { get; init; }
}

public enum TreeChangeKind
{
    Added,
    Removed,
    Renamed,
    Modified,
    StreamAdded,
    StreamRemoved,
    StreamRenamed,
    StreamModified,
}
