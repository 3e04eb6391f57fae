using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Audit;

/// <summary>An operation on a file that was performed or refused.</summary>
/// <param name="To">The new name of a rename.</param>
internal readonly record struct AuditEvent(AuditAction Kind, Origin Origin, uint Uid, AuditPath Path, AuditPath To, FileStatus Status);

/// <summary>A path that is formatted later, off the request path.</summary>
internal readonly record struct AuditPath(string? Directory, byte[]? Name = null)
{
    public string? ToText() => Directory is null ? null : InodePath.Join(Directory, Name);
}

/// <summary>The subject of a mutation: an inode, or a name in that directory.</summary>
internal readonly record struct AuditSubject(
    AuditAction Kind, InodeId Inode, byte[]? Name = null, InodeId To = default, byte[]? ToName = null);

internal enum AuditAction
{
    Create,
    Remove,
    Rename,
    Link,
    Write,
    Truncate,

    /// <summary>The mode, the owner or an ACL was set.</summary>
    Permit,
    Read,
}

/// <summary>Receives the audit events of one volume.</summary>
internal abstract class AuditListener
{
    public abstract bool WantsReads { get; }

    /// <summary>Called on any thread. Must not block or throw.</summary>
    public abstract void OnAudit(in AuditEvent audited);
}
