namespace Gateway.FileSystem.Grants;

/// <summary>How far a change of permissions has come. Immutable.</summary>
internal sealed record PermissionProgress(PermissionJob Job)
{
    public const int PathsMax = 20;

    /// <summary>Null while it runs. With Unavailable, it is continued by this gateway or the next owner.</summary>
    public FileStatus? Outcome { get; init; }

    /// <summary>The number of names in the tree; 0 until they are counted.</summary>
    public long Total { get; init; }

    public long Done { get; init; }

    public long Changed { get; init; }

    /// <summary>Files and directories that were not changed as asked. What is in them does not count.</summary>
    public long Kept { get; init; }

    /// <summary>The first of those.</summary>
    public IReadOnlyList<KeptPath> KeptPaths { get; init; } = [];

    public PermissionProgress Keep(string path, KeptReason reason) =>
        this with { Kept = Kept + 1, KeptPaths = KeptPaths.Count < PathsMax ? [.. KeptPaths, new KeptPath(path, reason)] : KeptPaths };
}

/// <param name="Path">From the root of the volume.</param>
/// <param name="Reason">It has its own ACL ("private"), is another share, has a hard link elsewhere, or its ACL is full.</param>
internal sealed record KeptPath(string Path, KeptReason Reason);

internal enum KeptReason
{
    /// <summary>It has its own ACL, so it was not opened to others.</summary>
    Private,

    /// <summary>It is the directory of another share.</summary>
    Share,

    /// <summary>The file has a hard link outside the tree.</summary>
    HardLink,

    /// <summary>Its ACL has no room for more entries.</summary>
    Full,
}
