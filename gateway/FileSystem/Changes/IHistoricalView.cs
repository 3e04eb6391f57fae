using Gateway.FileSystem.Tables;

namespace Gateway.FileSystem.Changes;

/// <summary>How the attributes of inodes in a historical tree differ from those in their rows.</summary>
internal interface IHistoricalView
{
    /// <summary>See <see cref="InodeAttributes.HistoryKey"/>.</summary>
    ulong Key { get; }

    /// <summary>Null to use that of the live tree.</summary>
    ulong? FileSystemId { get; }

    InodeAttributes Describe(ulong number, in Inode inode, ulong fileSystemId);

    ulong FileIdOf(ulong number);
}
