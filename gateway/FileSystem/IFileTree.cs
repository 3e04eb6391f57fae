namespace Gateway.FileSystem;

/// <summary>A file system that a name can lead into: the live tree of a volume, or a tree of its history.</summary>
public interface IFileTree
{
    /// <summary>Creates and verifies the file handles that clients get.</summary>
    HandleSeal Handles { get; }
}
