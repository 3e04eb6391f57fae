using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Data;

/// <summary>What holds a file, or everything below a directory.</summary>
/// <param name="Status">Ok, or NoEntry when there is nothing at the path.</param>
/// <param name="Slices">Those with content.</param>
/// <param name="Inodes">All inodes, the streams of files among them.</param>
public sealed record CollectedInodes(FileStatus Status, IReadOnlySet<SliceRef> Slices, IReadOnlySet<ulong> Inodes)
{
    /// <summary>Rows that begin with the number of an inode and say what clients see of it.</summary>
    private static readonly byte[] Prefixes =
    [
        RowKeys.InodePrefix, RowKeys.ExtentPrefix, RowKeys.EntryPrefix, RowKeys.TargetPrefix, RowKeys.StreamPrefix,
        RowKeys.ExtendedAttributesPrefix, RowKeys.DescriptorPrefix,
    ];

    /// <summary>Of the inode itself; null for a directory.</summary>
    public CommittedContent? Content { get; init; }

    /// <summary>Attributes, names, small content, targets of links.</summary>
    public RowSelection Rows => new(
        [.. Prefixes.Select(prefix => new KeyRange(Key(prefix, Inodes.Min()), Key(prefix, Inodes.Max() + 1)))],
        key => key.Length >= RowKeys.OneNumberBytes && Prefixes.Contains(key[0]) && Inodes.Contains(RowKeys.FirstNumber(key)));

    private static byte[] Key(byte prefix, ulong inode)
    {
        var key = new byte[RowKeys.OneNumberBytes];
        RowKeys.One(key, prefix, inode);
        return key;
    }
}
