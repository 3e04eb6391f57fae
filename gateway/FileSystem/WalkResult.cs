namespace Gateway.FileSystem;

/// <summary>The result of a path walk.</summary>
/// <param name="Status">
/// Ok; NoEntry when only the last name is missing; PathNotFound when an earlier one is missing; NotDirectory when an earlier one is not a
/// directory; StoppedOnSymbolicLink when an earlier one is a symbolic link; AccessDenied when a directory may not be traversed.
/// </param>
/// <param name="Attributes">The inode reached; if the walk stopped, the last one found.</param>
/// <param name="Directory">The directory of the last name walked or missing.</param>
/// <param name="Names">The names walked, as they are stored.</param>
/// <param name="Walked">The number of names found, including a symbolic link that stopped the walk.</param>
public readonly record struct WalkResult(
    FileStatus Status, InodeAttributes Attributes, InodeAttributes Directory, IReadOnlyList<ReadOnlyMemory<byte>> Names,
    int Walked);
