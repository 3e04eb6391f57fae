namespace Gateway.FileSystem;

/// <summary>A range of a file's content.</summary>
public readonly record struct ByteRange(long Start, long Length)
{
    public long End => Start + Length;
}

/// <param name="Status">Ok, Stale, Unavailable, or InvalidArgument for an inode without content.</param>
/// <param name="Ranges">Sorted, and never adjacent.</param>
/// <param name="IsTruncated">There are more ranges than were requested.</param>
public readonly record struct AllocatedRangesResult(FileStatus Status, IReadOnlyList<ByteRange> Ranges, bool IsTruncated);
