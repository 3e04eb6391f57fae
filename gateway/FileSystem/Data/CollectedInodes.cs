using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.FileSystem.Data;

/// <summary>The slices and inodes of a file, or of everything below a directory.</summary>
/// <param name="Status">Ok, or NoEntry when there is nothing at the path.</param>
/// <param name="Slices">The slices with their content.</param>
/// <param name="Inodes">All inodes, including streams.</param>
public sealed record CollectedInodes(FileStatus Status, IReadOnlySet<SliceRef> Slices, IReadOnlySet<ulong> Inodes)
{
    /// <summary>The kinds of rows that are keyed by an inode number and hold what clients see of that inode.</summary>
    private static readonly byte[] Prefixes =
    [
        RowKeys.InodePrefix, RowKeys.ExtentPrefix, RowKeys.EntryPrefix, RowKeys.TargetPrefix, RowKeys.StreamPrefix,
        RowKeys.ExtendedAttributesPrefix, RowKeys.DescriptorPrefix,
    ];

    /// <summary>The content of the top inode; null for a directory.</summary>
    public CommittedContent? Content { get; init; }

    /// <summary>Their rows: attributes, names, inline content, link targets.</summary>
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
