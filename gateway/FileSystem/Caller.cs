namespace Gateway.FileSystem;

/// <summary>The identity of a request, after the protocol has squashed or mapped it. Uid 0 may do everything.</summary>
public readonly struct Caller(uint uid, uint gid, ReadOnlyMemory<uint> groups = default)
{
    /// <summary>Supplementary groups beyond this are ignored.</summary>
    public const int GroupsMax = 1024;

    /// <summary>The uid and gid of unauthenticated users.</summary>
    public const uint Nobody = 65534;

    public uint Uid { get; } = uid;

    public uint Gid { get; } = gid;

    public ReadOnlyMemory<uint> Groups { get; } = groups.Length <= GroupsMax ? groups : groups[..GroupsMax];

    /// <summary>The binary SIDs of a ticket's groups that have no gid. They count only in descriptors. Null for none.</summary>
    public IReadOnlyList<byte[]>? OtherSids { get; init; }

    /// <summary>The caller is in BUILTIN\Administrators by a role, and manages permissions (ADR 57). It is not root.</summary>
    public bool ManagesPermissions { get; init; }

    /// <summary>The caller is a computer that gets nothing from entries for everyone, or from the bits for others (ADR 51).</summary>
    public bool MustBeNamed { get; init; }

    /// <summary>
    /// The caller acts through an open whose rights were already checked. Mode bits and ownership are not checked again, but new inodes
    /// still belong to the caller.
    /// </summary>
    public bool IsTrusted { get; init; }

    /// <summary>The times that the caller's open has frozen. Null without an open.</summary>
    public IFrozenTimes? Through { get; init; }

    /// <summary>Null for the server itself.</summary>
    public Origin? Origin { get; init; }

    public bool IsRoot => Uid == 0;

    /// <summary>The caller's open freezes the change time that SMB clients see.</summary>
    internal bool KeepsDeclared => Through is { KeepsChangeTime: true };

    /// <summary>The times that the caller's changes of content do not update.</summary>
    internal KeptTimes KeptTimes =>
        (Through is { KeepsWriteTime: true } ? KeptTimes.Write : KeptTimes.None) | (KeepsDeclared ? KeptTimes.Declared : KeptTimes.None);

    /// <summary>Bypasses all permission checks.</summary>
    internal bool BypassesChecks => IsRoot || IsTrusted;

    public static Caller Root => new(0, 0);

    public Caller Trusted() => this with { IsTrusted = true };

    public bool IsMember(uint group) => Gid == group || Groups.Span.Contains(group);
}
