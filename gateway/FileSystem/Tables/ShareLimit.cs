namespace Gateway.FileSystem.Tables;

/// <summary>What the list of a directory means for everything below it (ADR 56).</summary>
/// <remarks>The numbers are stored where a file has its class.</remarks>
internal enum ShareLimit : byte
{
    None = 0,

    /// <summary>Nobody gets more below it than its ACL gives.</summary>
    ByList = 126,

    /// <summary>It has a folder for each user. Those whom its list lets read may write below it.</summary>
    PerUser = 127,
}
