namespace Gateway.FileSystem;

/// <summary>What the client of an open may cache (MS-SMB2 2.2.13, RequestedOplockLevel).</summary>
public enum OplockLevel : byte
{
    None = 0,

    /// <summary>It may cache reads.</summary>
    LevelTwo = 1,

    /// <summary>It may also cache writes.</summary>
    Exclusive = 8,

    /// <summary>It may also cache the open itself.</summary>
    Batch = 9,

    /// <summary>The open has a lease instead.</summary>
    Lease = 0xFF,
}
