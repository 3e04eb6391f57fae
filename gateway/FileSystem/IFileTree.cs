namespace Gateway.FileSystem;

/// <summary>A file system that a name can lead into: the present one of a volume, or one of its history.</summary>
public interface IFileTree
{
    InodeId Root { get; }

    /// <summary>Creates and verifies the file handles that clients get.</summary>
    HandleSeal Handles { get; }
}
