namespace Gateway.FileSystem;

/// <summary>
/// Overwrites or supersedes a file (MS-FSA 2.1.5.1.2). Its content, extended attributes and streams are removed in one change; names,
/// owner, birth time and descriptor are kept.
/// </summary>
public sealed record ReplaceRequest
{
    public required InodeId Inode { get; init; }

    public DosAttributes Dos { get; init; }

    public IReadOnlyList<ExtendedAttribute> ExtendedAttributes { get; init; } = [];

    /// <summary>Streams that are kept because they are open.</summary>
    public IReadOnlyCollection<InodeId> KeptStreams { get; init; } = [];
}
