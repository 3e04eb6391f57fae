namespace Gateway.FileSystem;

/// <summary>
/// A named stream (MS-FSA 2.1.1.5): an inode without a name in any directory, whose content is read and written like
/// that of any file.
/// </summary>
/// <param name="Status">Ok, NoEntry, Exists, Stale, NameTooLong, TooManyStreams, or BadType for an inode that cannot have streams.</param>
/// <param name="Attributes">The stream's own size and space; the times, owner and DOS attributes of its file.</param>
/// <param name="ActualName">As it is stored.</param>
public readonly record struct StreamResult(
    FileStatus Status, InodeAttributes Attributes, ReadOnlyMemory<byte> ActualName);

/// <summary>The named streams of a file, in the order of their folded names.</summary>
public readonly record struct StreamsResult(FileStatus Status, IReadOnlyList<StreamEntry> Streams);

public sealed record StreamEntry(ReadOnlyMemory<byte> Name, InodeAttributes Attributes)
{
    public InodeId Inode => Attributes.Inode;

    public long Size => Attributes.Size;
}
