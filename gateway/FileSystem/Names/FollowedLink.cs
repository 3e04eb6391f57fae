namespace Gateway.FileSystem.Names;

/// <summary>A symbolic link that stood at the end of a path and was followed.</summary>
internal sealed record FollowedLink(InodeId Inode, InodeId Directory, ReadOnlyMemory<byte> Name);
