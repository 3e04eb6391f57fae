using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>The origin of a historical tree, and how its inodes are distinguished from those of other times.</summary>
/// <param name="Trees">The volume.</param>
/// <param name="Seal">Creates the handles.</param>
/// <param name="Key">The key from which its file ids are derived.</param>
internal sealed record HistoryOrigin(HistoryTrees Trees, HandleSeal Seal, ulong Key) : IHistoricalView
{
    /// <summary>The virtual directory; null for a point in time.</summary>
    public HistoryFolder? Folder { get; init; }

    /// <summary>Null for a virtual directory.</summary>
    public PointInTime? Time { get; init; }

    /// <summary>Null for that of the live tree.</summary>
    public ulong? FileSystemId { get; init; }

    public InodeAttributes Describe(ulong number, in Inode inode, ulong fileSystemId) =>
        Folder?.Leave(number, inode) ?? inode.Describe(number, fileSystemId) with { HistoryKey = Key };

    public ulong FileIdOf(ulong number) => Folder?.FileIdBeyond(number) ?? FileIds.Of(number, Key);
}
