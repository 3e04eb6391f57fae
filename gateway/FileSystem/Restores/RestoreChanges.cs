using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Security;

namespace Gateway.FileSystem.Restores;

/// <summary>The differences between the restored version and the current one. Files, links and directories count alike.</summary>
internal sealed class RestoreChanges
{
    /// <summary>The most paths that are listed for each kind of change.</summary>
    public const int PathsMax = 100;

    private readonly long[] _counts = new long[Enum.GetValues<RestoreChange>().Length];

    /// <summary>All files and links of the restored version, changed or not. Directories do not count.</summary>
    public long Files { get; set; }

    /// <summary>The names of the restored version that were compared, and those that were removed.</summary>
    public long Visited { get; set; }

    /// <summary>Files that no longer share their content with a hard link outside the restored path.</summary>
    public long SplitFiles { get; set; }

    /// <summary>Names that are not restored or removed, because of files without history.</summary>
    public long Skipped { get; set; }

    /// <summary>Files that are not restored, because the history has dropped that version.</summary>
    public long Dropped { get; private set; }

    /// <summary>The first of these.</summary>
    public List<string> DroppedPaths { get; } = [];

    /// <summary>Files that are not restored, because a backup lacks their content.</summary>
    public long Absent { get; private set; }

    /// <summary>The first of them.</summary>
    public List<string> AbsentPaths { get; } = [];

    /// <summary>The content of the files that the restore creates.</summary>
    public long ContentBytes { get; set; }

    /// <summary>The first changes of each kind.</summary>
    public List<(RestoreChange Kind, string Path)> Paths { get; } = [];

    /// <summary>Files and directories that get an earlier owner, group, mode or ACL. Each also counts as a change.</summary>
    public long Permissions { get; private set; }

    /// <inheritdoc cref="RestoreJob.KeepsPermissions"/>
    public bool KeepsPermissions { get; init; }

    /// <summary>The first paths that get earlier permissions.</summary>
    public List<string> PermissionPaths { get; } = [];

    /// <summary>The first different changes of permissions. Most files of a tree have the same one.</summary>
    public HashSet<(InodePermissions Before, InodePermissions After)> Reversions { get; } = [];

    /// <summary>Those of the volume, to read Windows ACLs. Null if nothing was compared.</summary>
    public SidMap? Sids { get; init; }

    /// <summary>Directories that are removed or moved, with a share or an export at or below them.</summary>
    public List<string> ServedPaths { get; } = [];

    /// <summary>The path at which the restore ended, because its user may not change it.</summary>
    public string? Refused { get; set; }

    public long CountOf(RestoreChange kind) => _counts[(int)kind];

    public void Add(RestoreChange kind, RestorePlace place)
    {
        if (_counts[(int)kind]++ < PathsMax) Paths.Add((kind, place.Path));
    }

    public void AddDropped(RestorePlace place)
    {
        if (Dropped++ < PathsMax) DroppedPaths.Add(place.Path);
    }

    public void TakeBack(RestoreChange kind, RestorePlace place)
    {
        _counts[(int)kind]--;
        Paths.Remove((kind, place.Path));
    }

    public void NoteAbsent(RestorePlace place)
    {
        if (Absent++ < PathsMax) AbsentPaths.Add(place.Path);
    }

    /// <param name="latest">The current or last state of the historical inode. Null if that is not known.</param>
    public void ComparePermissions(RestorePlace place, InodeVersion past, InodeVersion? latest)
    {
        if (KeepsPermissions || latest is null || latest.Inode.Type != past.Inode.Type || past.HasPermissionsOf(latest)) return;
        if (Permissions++ < PathsMax) PermissionPaths.Add(place.Path);
        if (Reversions.Count < PathsMax) Reversions.Add((latest.Permissions, past.Permissions));
    }
}

internal enum RestoreChange
{
    /// <summary>The name is restored.</summary>
    Added,

    /// <summary>The name gets other content or attributes.</summary>
    Changed,

    /// <summary>The name did not exist then.</summary>
    Removed,

    /// <summary>A directory is moved back to the name, with its content.</summary>
    Moved,
}
