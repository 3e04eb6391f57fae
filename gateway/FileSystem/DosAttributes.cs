namespace Gateway.FileSystem;

/// <summary>
/// The settable file attributes of DOS and Windows (MS-FSCC 2.6). The numbers are stored in rows. NFS does not see them, and they restrict
/// nothing by themselves.
/// </summary>
[Flags]
public enum DosAttributes : ushort
{
    None = 0,
    ReadOnly = 0x1,
    Hidden = 0x2,
    System = 0x4,

    /// <summary>Set by every change of the content, also over NFS.</summary>
    Archive = 0x20,
    Temporary = 0x100,

    /// <summary>The client asked for a sparse file. The volume keeps holes in any case.</summary>
    Sparse = 0x200,
    Offline = 0x1000,
    NotContentIndexed = 0x2000,

    /// <summary>The client asked for checksums. The volume has them in any case.</summary>
    Integrity = 0x8000,
}
