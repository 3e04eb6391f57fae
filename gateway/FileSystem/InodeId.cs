namespace Gateway.FileSystem;

/// <summary>
/// Identifies an inode: its number (never reused within the volume) and the generation in which it was created, so that a handle from
/// before a restore to an older state does not reach a newer file.
/// </summary>
public readonly record struct InodeId(ulong Number, uint Generation)
{
    /// <summary>Inode number of the root directory.</summary>
    public const ulong RootInode = 1;
}
