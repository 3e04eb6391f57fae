namespace Gateway.FileSystem;

/// <summary>The POSIX attributes of an inode.</summary>
public readonly record struct InodeAttributes
{
    public required InodeId Inode { get; init; }

    public required InodeType Type { get; init; }

    /// <summary>Permission bits, 0 to 07777: set-user-id, set-group-id, sticky and rwxrwxrwx; no type bits.</summary>
    public required uint Mode { get; init; }

    public required uint Links { get; init; }

    public required uint Uid { get; init; }

    public required uint Gid { get; init; }

    /// <summary>Bytes; for a symbolic link the length of the target.</summary>
    public required long Size { get; init; }

    /// <summary>Bytes occupied, holes not counted.</summary>
    public required long Used { get; init; }

    /// <summary>The allocation size that was requested for the content while it is open; 0 if none was.</summary>
    public long ReservedBytes { get; init; }

    /// <summary>Only for block and character devices.</summary>
    public required DeviceNumber Device { get; init; }

    /// <summary>Constant per volume, the same on every gateway.</summary>
    public required ulong FileSystemId { get; init; }

    /// <summary>Distinguishes the inodes of one point in time from those of others; 0 for the live tree.</summary>
    public ulong HistoryKey { get; init; }

    /// <summary>
    /// Unique within the volume, including its history. With equal ids, programs would take an earlier version for the current file.
    /// </summary>
    public ulong FileId => FileIds.Of(Inode.Number, HistoryKey);

    /// <summary>The file system of the inode, when its name leads into another one; otherwise null.</summary>
    public IFileTree? Into { get; init; }

    public required Timestamp AccessTime { get; init; }

    public required Timestamp ModifyTime { get; init; }

    /// <summary>The write time that clients with opens see while updates of it are held back; otherwise null.</summary>
    public Timestamp? HeldModifyTime { get; init; }

    /// <summary>Grows with every change of the inode, even within one clock tick.</summary>
    public required Timestamp ChangeTime { get; init; }

    /// <summary>The change time that a client has set, until the next change. For protocols that can set it.</summary>
    public Timestamp? DeclaredChangeTime { get; init; }

    public required Timestamp BirthTime { get; init; }

    public DosAttributes Dos { get; init; }

    /// <summary>
    /// The size of the extended attributes as OS/2 counts it (MS-FSCC 2.4.12): 0 when there are none, otherwise 4, plus 5 and the bytes of
    /// name and value for each.
    /// </summary>
    public uint ExtendedAttributeBytes { get; init; }

    /// <summary>There are named streams.</summary>
    public bool HasStreams { get; init; }

    /// <summary>A security descriptor is stored; otherwise mode and owner determine it.</summary>
    public bool HasDescriptor { get; init; }

    /// <summary>A named stream: size and space are its own, the rest is its file's.</summary>
    public bool IsStream { get; init; }
}

/// <summary>Major and minor number of a device.</summary>
public readonly record struct DeviceNumber(uint Major, uint Minor);

/// <summary>What weak cache consistency needs from before a change (RFC 1813 wcc_attr).</summary>
public readonly record struct AttributesBefore(long Size, Timestamp ModifyTime, Timestamp ChangeTime);

/// <summary>The attributes of an inode before and after a change; either is null when it is not known.</summary>
public readonly record struct InodeChange(AttributesBefore? Before, InodeAttributes? After);
