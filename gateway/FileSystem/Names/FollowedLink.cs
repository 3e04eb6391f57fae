namespace Gateway.FileSystem.Names;

/// <summary>A symbolic link at the end of a path that was followed.</summary>
internal sealed record FollowedLink(InodeId Inode, InodeId Directory, ReadOnlyMemory<byte> Name);
