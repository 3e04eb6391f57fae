namespace Gateway.FileSystem.Opens;

/// <summary>The name of an open file: its path, renames, hard links and removal.</summary>
public readonly struct OpenNaming(Open open)
{
    /// <summary>True for a directory on the path of a share or export, which this user may neither move nor remove.</summary>
    internal bool IsServedRoot => open.IsDirectory && open.Tree.Names.Roots.Forbids(open.File, open.Caller);

    /// <summary>The names from <see cref="Open.Root"/>. Null when the file is not below it, or no longer exists.</summary>
    public async ValueTask<IReadOnlyList<ReadOnlyMemory<byte>>?> PathAsync(CancellationToken cancellation = default)
    {
        if (open.HistoryPath is { } path) return path;

        var place = open.OpenedName.Place;
        if (place.Name.Length == 0) return [];

        return await open.Tree.Paths.PathBelowAsync(open.Root, place.Directory, cancellation) is { } above ? [.. above, place.Name] : null;
    }

    /// <summary>
    /// Renames the file (MS-FSA 2.1.5.14.11); for a stream see <see cref="OpenStreams.RenameAsync"/>.
    /// Exists for an existing target, unless <paramref name="replace"/> is set. AccessDenied when the target is a directory or
    /// read-only, when an open of the target does not share its deletion, and when there are opens below the renamed directory. With
    /// <paramref name="posix"/> those opens move along. SharingViolation while another open may delete one of the two directories.
    /// Waits for other clients as <see cref="OpenDeletion.SetPendingAsync"/> does, at the file, below it and at a replaced target.
    /// </summary>
    public ValueTask<FileStatus> RenameAsync(
        InodeId toDirectory, ReadOnlyMemory<byte> name, bool replace, bool posix = false, Action? pending = null,
        CancellationToken cancellation = default) =>
        open.Link is { } link
            ? link.RenameAsync(toDirectory, name, replace, pending, cancellation)
            : new NameChange(open, toDirectory, name, replace) { Pending = pending }.RenameAsync(posix, cancellation);

    /// <summary>Adds a hard link to the file (MS-FSA 2.1.5.14.6), by the rules of <see cref="RenameAsync"/>.</summary>
    public ValueTask<FileStatus> LinkAsync(
        InodeId toDirectory, ReadOnlyMemory<byte> name, bool replace, Action? pending = null, CancellationToken cancellation = default) =>
        new NameChange(open, toDirectory, name, replace) { Pending = pending }.LinkAsync(cancellation);

    /// <summary>Removes the name, after its last open was closed with the mark for deletion.</summary>
    internal async ValueTask<FileStatus> RemoveAsync()
    {
        var place = open.OpenedName.Place;
        var caller = open.Caller with { Origin = open.OpenedName.DeletedBy ?? open.Caller.Origin };
        var birthTime = open.Type == InodeType.File ? open.Attributes.ReadBirthTime() : null;
        var removed = await open.Tree.Names.RemoveAsync(place.Directory, place.Name, open.File, caller, open.Deletion.Erase);
        if (removed.Status == FileStatus.Ok && birthTime is { } time) open.Table.Tunnel.Keep(place.Directory, place.Name, time);
        open.Table.BreakDirectory(place.Directory, open);
        return removed.Status;
    }

    /// <summary>Follows a rename that is done. All opens by the same name move.</summary>
    internal void MoveTo(InodeId directory, byte[] name)
    {
        lock (open.Content.Sync) open.OpenedName.Place = new Place(directory, name);
    }
}
