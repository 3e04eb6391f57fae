namespace Gateway.FileSystem.Opens;

/// <summary>What to do when the name exists, or does not (MS-SMB2 2.2.13, CreateDisposition).</summary>
public enum OpenDisposition : byte
{
    /// <summary>Replaces an existing file, or creates one.</summary>
    Supersede = 0,

    /// <summary>Opens an existing file; fails if there is none.</summary>
    Open = 1,

    /// <summary>Creates a file; fails if it exists.</summary>
    Create = 2,

    /// <summary>Opens an existing file, or creates one.</summary>
    OpenIf = 3,

    /// <summary>Truncates an existing file; fails if there is none.</summary>
    Overwrite = 4,

    /// <summary>Truncates an existing file, or creates one.</summary>
    OverwriteIf = 5,
}
