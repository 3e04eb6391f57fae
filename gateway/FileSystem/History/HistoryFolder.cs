using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.History;

/// <summary>
/// The rows of a directory that is made up when it is asked for. Its entries have numbers of its own, and lead into other file systems.
/// </summary>
/// <param name="present">The store of the volume.</param>
internal abstract class HistoryFolder(IVolumeStore present) : ReadOnlyStore(present)
{
    /// <summary>The number of the directory above, in rows: above all inode numbers.</summary>
    protected const ulong Above = 1UL << 61;

    /// <summary>The lowest number of an entry.</summary>
    protected const ulong FirstEntry = 1UL << 62;

    /// <summary>The attributes of an inode that lies in another file system, and which one; null for the directory itself.</summary>
    public abstract InodeAttributes? Leave(ulong number, in Inode inode);

    /// <summary>The number by which clients know an inode of another file system; null for the directory itself.</summary>
    public abstract ulong? FileIdBeyond(ulong number);

    /// <summary>The inode of the past that a number stands for. Null if its rows are those of a present directory.</summary>
    public virtual (PointInTime Time, ulong Inode)? SourceOf(ulong number) => null;
}
