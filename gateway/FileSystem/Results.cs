namespace Gateway.FileSystem;

public readonly record struct AttributesResult(FileStatus Status, InodeAttributes Attributes);

/// <summary>
/// <see cref="Attributes"/> are valid when the status is Ok. <see cref="Directory"/> is known unless the directory
/// itself is not.
/// </summary>
public readonly record struct LookupResult(FileStatus Status, InodeAttributes Attributes, InodeAttributes? Directory);

public readonly record struct AccessResult(FileStatus Status, AccessRights Granted, InodeAttributes? Attributes);

public readonly record struct ReadLinkResult(
    FileStatus Status, ReadOnlyMemory<byte> Target, InodeAttributes? Attributes);

/// <summary>
/// <see cref="Bytes"/> were written to the destination; <see cref="EndOfFile"/> when they reach the end.
/// </summary>
public readonly record struct ReadResult(FileStatus Status, int Bytes, bool EndOfFile, InodeAttributes? Attributes);

/// <summary>All bytes were written, or none. <see cref="Stability"/> is the level reached, never less than requested.</summary>
public readonly record struct WriteResult(
    FileStatus Status, int Bytes, WriteStability Stability, ulong Verifier, InodeChange File);

public readonly record struct CommitResult(FileStatus Status, ulong Verifier, InodeChange File);

public readonly record struct ReadDirectoryResult(FileStatus Status, bool EndOfDirectory, InodeAttributes? Directory);

/// <summary>Space and inode counts of the volume. Bytes are of one copy.</summary>
public readonly record struct FileSystemStatistics(
    long TotalBytes, long FreeBytes, long AvailableBytes, long TotalInodes, long FreeInodes);

public readonly record struct StatisticsResult(
    FileStatus Status, FileSystemStatistics Statistics, InodeAttributes? Attributes);

/// <summary>How durable written data is (RFC 1813 stable_how).</summary>
public enum WriteStability : byte
{
    /// <summary>Kept in memory until a commit; lost only together with a change of the verifier.</summary>
    Unstable = 0,

    /// <summary>The data and what is needed to read it back are durable.</summary>
    DataSync = 1,

    /// <summary>Data and all attributes are durable.</summary>
    FileSync = 2,
}

/// <summary>What Create does with an existing name.</summary>
public enum CreateMode : byte
{
    /// <summary>An existing regular file is used, and truncated if the changes include a size.</summary>
    Unchecked = 0,

    /// <summary>An existing name is refused.</summary>
    Guarded = 1,

    /// <summary>An existing file with the same verifier was created by an earlier transmission of this request.</summary>
    Exclusive = 2,
}
