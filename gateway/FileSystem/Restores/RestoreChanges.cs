namespace Gateway.FileSystem.Restores;

/// <summary>How the past differs from the present. Files, links and directories count alike.</summary>
internal sealed class RestoreChanges
{
    /// <summary>Of each kind.</summary>
    public const int PathsMax = 100;

    private readonly long[] _counts = new long[Enum.GetValues<RestoreChange>().Length];

    /// <summary>All files and links of the past, changed or not. Directories do not count.</summary>
    public long Files { get; set; }

    /// <summary>Files that no longer share their content with a hard link outside the restored path.</summary>
    public long SplitFiles { get; set; }

    /// <summary>The first changes of each kind.</summary>
    public List<(RestoreChange Kind, string Path)> Paths { get; } = [];

    /// <summary>Files and directories that get an earlier owner, group, mode or access list. Each also counts as a change.</summary>
    public long Permissions { get; private set; }

    /// <summary>The first of those.</summary>
    public List<string> PermissionPaths { get; } = [];

    public long CountOf(RestoreChange kind) => _counts[(int)kind];

    public void Add(RestoreChange kind, RestorePlace place)
    {
        if (_counts[(int)kind]++ < PathsMax) Paths.Add((kind, place.Path));
    }

    /// <param name="latest">What the inode of the past is now, or was last. Null if that is not known.</param>
    public void ComparePermissions(RestorePlace place, InodeVersion past, InodeVersion? latest)
    {
        if (latest is null || latest.Inode.Type != past.Inode.Type || past.HasPermissionsOf(latest)) return;
        if (Permissions++ < PathsMax) PermissionPaths.Add(place.Path);
    }
}

internal enum RestoreChange
{
    /// <summary>The name comes back.</summary>
    Added,

    /// <summary>The name gets other content or attributes.</summary>
    Changed,

    /// <summary>The name did not exist then.</summary>
    Removed,

    /// <summary>A directory comes back to the name from another place, with what is in it.</summary>
    Moved,
}
