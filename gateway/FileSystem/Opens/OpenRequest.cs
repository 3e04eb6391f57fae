using Gateway.FileSystem.Audit;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Opens;

/// <summary>A protocol-neutral request to open a file (MS-SMB2 3.3.5.9, MS-FSA 2.1.5.1).</summary>
public sealed record OpenRequest
{
    /// <summary>The directory the path starts from.</summary>
    public required InodeId Root { get; init; }

    /// <summary>Names from the root, in UTF-8; none for the root itself.</summary>
    public required IReadOnlyList<ReadOnlyMemory<byte>> Path { get; init; }

    /// <summary>
    /// The path by which the client opened a file in history, where names do not change. Null in the live tree, where
    /// <see cref="OpenNaming.PathAsync"/> looks it up.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>>? HistoryPath { get; init; }

    /// <summary>Name of a stream of the file; empty for its main content.</summary>
    public ReadOnlyMemory<byte> Stream { get; init; }

    /// <summary>The status is NotDirectory when the path leads to a file, or when a file would be created.</summary>
    public bool NamesDirectory { get; init; }

    /// <summary>The requested rights, which may include generic ones and MAXIMUM_ALLOWED.</summary>
    public required AccessMask Access { get; init; }

    public required ShareModes Share { get; init; }

    public required OpenDisposition Disposition { get; init; }

    public OpenOptions Options { get; init; }

    /// <summary>No link leads out of <see cref="Root"/>.</summary>
    public LinkUse Links { get; init; }

    /// <summary>For a file that is created or overwritten.</summary>
    public DosAttributes Attributes { get; init; }

    /// <summary>
    /// The allocation size of a file that is created or overwritten. NoSpace when that much is not free; it is not reserved.
    /// </summary>
    public long AllocationBytes { get; init; }

    /// <summary>For a file that is created; null to inherit.</summary>
    public SecurityDescriptor? Descriptor { get; init; }

    /// <summary>For a file that is created or overwritten.</summary>
    public IReadOnlyList<ExtendedAttribute> ExtendedAttributes { get; init; } = [];

    public required SecurityToken Token { get; init; }

    /// <summary>The share is read-only.</summary>
    public bool ReadOnlyShare { get; init; }

    public CachingRequest Caching { get; init; }

    /// <summary>
    /// A request with the lease key of the file's directory gets no lease, instead of InvalidArgument. macOS sends that key when it sets
    /// the attributes of a file by name.
    /// </summary>
    public bool IgnoresParentKey { get; init; }

    /// <summary>The ClientGuid of the connection, which scopes lease keys.</summary>
    public Guid Client { get; init; }

    /// <summary>Writes through the open will be acknowledged before they are durable.</summary>
    public bool BuffersWrites { get; init; }

    public required IOpenHolder Holder { get; init; }

    /// <summary>Makes the open persistent, unless it is of a directory or there are too many (<see cref="Open.IsPersistent"/>).</summary>
    public PersistentGrant? Persistent { get; init; }

    /// <summary>Called once, before the open waits for others to give up their caching.</summary>
    public Action? Pending { get; init; }

    /// <summary>The caller's maximal access, if known from another open of the file; null to read the descriptors.</summary>
    internal AccessMask? Maximal { get; init; }

    /// <summary>What the open is for, as the audit trail records it if the open is denied.</summary>
    internal AuditAction Intent
    {
        get
        {
            const AccessMask writing = AccessMask.WriteData | AccessMask.AppendData | AccessMask.GenericWrite | AccessMask.GenericAll;
            if (Disposition == OpenDisposition.Create) return AuditAction.Create;
            if ((Access & writing) != 0) return AuditAction.Write;
            return (Access & AccessMask.Delete) != 0 ? AuditAction.Remove : AuditAction.Read;
        }
    }
}
