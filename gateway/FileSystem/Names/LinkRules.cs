using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Names;

/// <summary>The rules in which walks through symbolic links differ.</summary>
internal sealed record LinkRules
{
    /// <summary>How names are compared with those in directories.</summary>
    public NameMatch Match { get; init; }

    /// <summary>The user that must be allowed to traverse each directory; null skips the check.</summary>
    public SecurityToken? Token { get; init; }

    /// <summary>The status when a name before the last one is missing.</summary>
    public FileStatus MissingDirectory { get; init; } = FileStatus.NoEntry;

    /// <summary>The status of a path with too many links or names.</summary>
    public FileStatus TooLong { get; init; } = FileStatus.AccessDenied;

    /// <summary>How many names are walked at most, including those in targets.</summary>
    public int NamesMax { get; init; } = int.MaxValue;

    /// <summary>
    /// The path by which clients know the root of the walk. Absolute targets below it are followed. If null, no absolute target is
    /// followed, because it is meant for the client that created the link, whose mount point is not known here.
    /// </summary>
    public IReadOnlyList<byte[]>? RootPath { get; init; }

    /// <summary>The rules for opens: case is ignored, and PathNotFound is as in MS-FSA.</summary>
    public static LinkRules OfOpens(SecurityToken? token, NameMatch match = NameMatch.IgnoreCase) => new()
    {
        Match = match,
        Token = token,
        MissingDirectory = FileStatus.PathNotFound,
        TooLong = FileStatus.PathNotFound,
    };
}
