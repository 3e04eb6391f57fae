namespace Gateway.FileSystem.Names;

/// <summary>What a listing shows of a symbolic link that is followed.</summary>
/// <param name="Attributes">Of the inode that the link leads to.</param>
/// <param name="IsReadable">Whether who lists may read that inode.</param>
internal readonly record struct LinkTarget(InodeAttributes Attributes, bool IsReadable);
