namespace Gateway.FileSystem.Names;

/// <summary>What a listing shows of a symbolic link that is followed.</summary>
/// <param name="Attributes">The attributes of the link's target.</param>
/// <param name="IsReadable">True if the listing user may read that inode.</param>
internal readonly record struct LinkTarget(InodeAttributes Attributes, bool IsReadable);
