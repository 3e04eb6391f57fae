using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Trees;

/// <summary>Where a file system of the past comes from, and how its inodes are told from those of other times.</summary>
/// <param name="Trees">The volume.</param>
/// <param name="Seal">Makes the handles.</param>
/// <param name="Key">Makes the numbers of its files.</param>
internal sealed record HistoryOrigin(HistoryTrees Trees, HandleSeal Seal, ulong Key) : IHistoricalView
{
    /// <summary>Where the entries of a directory that is made up lead; null for a time.</summary>
    public HistoryFolder? Folder { get; init; }

    /// <summary>Null for a directory that is made up.</summary>
    public PointInTime? Time { get; init; }

    /// <summary>Null for that of the present.</summary>
    public ulong? FileSystemId { get; init; }

    public InodeAttributes Describe(ulong number, in Inode inode, ulong fileSystemId) =>
        Folder?.Leave(number, inode) ?? inode.Describe(number, fileSystemId) with { HistoryKey = Key };

    public ulong FileIdOf(ulong number) => Folder?.FileIdBeyond(number) ?? FileIds.Of(number, Key);
}
