using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Audit;

/// <summary>Something that somebody did to a file, or was refused.</summary>
/// <param name="To">The new name of a rename.</param>
internal readonly record struct AuditEvent(AuditAction Kind, Origin Origin, uint Uid, AuditPath Path, AuditPath To, FileStatus Status);

/// <summary>A path whose text is made later, when no client waits for it.</summary>
internal readonly record struct AuditPath(string? Directory, byte[]? Name = null)
{
    public string? ToText() => Directory is null ? null : InodePath.Join(Directory, Name);
}

/// <summary>What a mutation is about: an inode, or a name in that directory.</summary>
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

    /// <summary>The mode, the owner or an access list was set.</summary>
    Permit,
    Read,
}

/// <summary>Receives the audit events of one volume.</summary>
internal abstract class AuditListener
{
    public abstract bool WantsReads { get; }

    /// <summary>Any thread. Must not block nor throw.</summary>
    public abstract void OnAudit(in AuditEvent audited);
}
