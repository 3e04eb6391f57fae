namespace Gateway.FileSystem;

/// <summary>
/// Outcome of an operation that changes names or attributes. Attributes are given whenever they are known, also when
/// the operation failed.
/// </summary>
/// <remarks>
/// When <see cref="RecordedReply.IsReplayed"/> is set, the operation was done earlier and only the recorded bytes are valid.
/// </remarks>
public sealed class ChangeResult
{
    public required FileStatus Status { get; init; }

    /// <summary>The inode that was created, changed, linked or removed. <c>After</c> is null when it no longer exists.</summary>
    public InodeChange Inode { get; init; }

    /// <summary>The directory that changed; for a rename, the source directory.</summary>
    public InodeChange Directory { get; init; }

    /// <summary>Rename only: the target directory. Equal to <see cref="Directory"/> for a rename within one directory.</summary>
    public InodeChange TargetDirectory { get; init; }
}
