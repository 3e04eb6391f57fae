namespace Gateway.FileSystem;

/// <summary>What a client may cache, for all its opens with one lease key (MS-SMB2 2.2.13.2.8).</summary>
[Flags]
public enum LeaseState : byte
{
    None = 0,

    /// <summary>It may cache reads.</summary>
    Read = 1,

    /// <summary>It may keep opens that its applications have closed.</summary>
    Handle = 2,

    /// <summary>It may cache writes.</summary>
    Write = 4,

    All = 7,
}
