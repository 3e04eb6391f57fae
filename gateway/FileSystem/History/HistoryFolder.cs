using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>
/// The rows of a virtual directory, generated on demand. Its entries have their own numbers, and lead into other file systems.
/// </summary>
/// <param name="present">The store of the volume.</param>
internal abstract class HistoryFolder(IVolumeStore present) : ReadOnlyStore(present)
{
    /// <summary>The number of the parent directory in the rows; higher than all inode numbers.</summary>
    protected const ulong Above = 1UL << 61;

    /// <summary>The lowest number of an entry.</summary>
    protected const ulong FirstEntry = 1UL << 62;

    /// <summary>The attributes and the file system of an inode that lies in another one; null for the directory itself.</summary>
    public abstract InodeAttributes? Leave(ulong number, in Inode inode);

    /// <summary>The file id of an inode of another file system; null for the directory itself.</summary>
    public abstract ulong? FileIdBeyond(ulong number);

    /// <summary>The historical inode that a number stands for. Null if its rows are those of a current directory.</summary>
    public virtual (PointInTime Time, ulong Inode)? SourceOf(ulong number) => null;
}
