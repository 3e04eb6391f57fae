using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Services;

/// <summary>An inode to create with all its initial properties, in one change.</summary>
public sealed record NewInode
{
    public required InodeId Directory { get; init; }

    public required ReadOnlyMemory<byte> Name { get; init; }

    public required InodeType Type { get; init; }

    /// <summary>How an existing name is matched. A match gives Exists.</summary>
    public NameMatch Match { get; init; }

    /// <summary>Permission bits; null inherits them from the directory, without the execute bits for files.</summary>
    public uint? Mode { get; init; }

    /// <summary>Null: the caller.</summary>
    public uint? Uid { get; init; }

    /// <summary>Null: the caller's, or the directory's when that has the set-group-id bit.</summary>
    public uint? Gid { get; init; }

    public DosAttributes Dos { get; init; }

    /// <summary>Null: now.</summary>
    public Timestamp? BirthTime { get; init; }

    /// <summary>Null: only permission bits. Otherwise mode, owner and group are derived from it.</summary>
    public SecurityDescriptor? Descriptor { get; init; }

    public IReadOnlyList<ExtendedAttribute> ExtendedAttributes { get; init; } = [];

    /// <summary>Symbolic links only.</summary>
    public ReadOnlyMemory<byte> Target { get; init; }

    /// <summary>Name of a stream that is created with it; empty for none. Files and directories only.</summary>
    public ReadOnlyMemory<byte> Stream { get; init; }

    /// <summary>Claims the inode as it is created; null for no claim.</summary>
    internal InodeClaim? Claim { get; init; }
}
