namespace Gateway.FileSystem;

/// <summary>The times of a file that operations through one open leave unchanged (MS-FSA 2.1.1.10).</summary>
public interface IFrozenTimes
{
    /// <summary>UserSetAccessTime.</summary>
    bool KeepsAccessTime { get; }

    /// <summary>UserSetModificationTime.</summary>
    bool KeepsWriteTime { get; }

    /// <summary>UserSetChangeTime: the change time that SMB clients see. The one that NFS clients see always advances.</summary>
    bool KeepsChangeTime { get; }
}
