using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Trees;

/// <summary>The history of a file system: its state at any second of the window. Thread-safe.</summary>
internal sealed class TreeHistory(IVolumeStore store, HistoryTrees trees, TimeProvider clock)
{
    /// <summary>The default length of the window.</summary>
    public static readonly TimeSpan DefaultWindow = TimeSpan.FromDays(30);

    public static readonly TimeSpan WindowMax = TimeSpan.FromDays(3650);

    /// <summary>True if history is enabled for the volume.</summary>
    public bool IsKept
    {
        get
        {
            using var rows = store.OpenSnapshot();
            return HistoryRow.Find(rows) is not null;
        }
    }

    public TreeSnapshots Snapshots { get; } = new(trees.Present, store);

    public TreeRestore Restore { get; } = new(trees, clock);

    public SnapshotLosses Losses { get; } = new(store, clock);

    /// <summary>Finds the files and earlier versions that cannot be read. Reads every extent.</summary>
    /// <param name="unreadable">Slices of which too few copies could be read.</param>
    /// <param name="inodes">Searches only the present content of these; null for everything.</param>
    public IReadOnlyList<UnreadableFile> FindUnreadable(
        IReadOnlySet<SliceId> unreadable, IEnumerable<ulong>? inodes, CancellationToken cancellation)
    {
        var search = new UnreadableSearch(store, unreadable, cancellation);
        if (inodes is null) search.SearchAll();
        else search.SearchInodes(inodes);
        return search.Found;
    }

    /// <summary>Enables history, or changes its window; null disables it. NotEmpty if there are snapshots.</summary>
    public async ValueTask<FileStatus> KeepAsync(TimeSpan? window)
    {
        var keep = new SetHistory(window is { } kept ? (uint)kept.TotalSeconds : null, new RowKinds(RowKeys.KindsWithHistory));
        var status = StoreStatus.Of(await store.ExecuteAsync(keep));
        return status == FileStatus.Ok && keep.IsRefused ? FileStatus.NotEmpty : status;
    }

    /// <summary>Ends the protection of all that is in the history now, so that it gives way when space is short.</summary>
    public async ValueTask<FileStatus> ReleaseAsync() => StoreStatus.Of(await store.ExecuteAsync(ProtectHistory.ReleaseAll()));

    /// <summary>The directories whose new files have no history.</summary>
    public List<ulong> ListExcluded()
    {
        using var rows = store.OpenSnapshot();
        return ExclusionRows.List(rows);
    }

    /// <summary>Keeps the new files below a directory out of the history, or gives all its files a history from now on.</summary>
    public async Task<(FileStatus Status, ExclusionOutcome Outcome)> ExcludeAsync(InodeId directory, bool excludes)
    {
        await UpgradeAsync();
        var mutation = new ExclusionMutation(directory, excludes);
        return (StoreStatus.Of(await store.ExecuteAsync(mutation)), mutation.Outcome);
    }

    /// <summary>Enables history, unless it has been enabled or disabled before.</summary>
    public ValueTask<FileStatus> KeepFromNowAsync()
    {
        using var rows = store.OpenSnapshot();

        // This row stays when history is disabled.
        return Moment.FindPresent(rows).Number == 0 ? KeepAsync(DefaultWindow) : ValueTask.FromResult(FileStatus.Ok);
    }

    /// <summary>
    /// Adds the kinds of rows that this version needs to a history that an earlier version began. Call before the volume is served. If the
    /// volume accepts no changes now, <see cref="HistoryNames"/> fills in until the next attempt.
    /// </summary>
    public async ValueTask UpgradeAsync()
    {
        HistoryRow? history;
        using (var rows = store.OpenSnapshot()) history = HistoryRow.Find(rows);
        if (history is not null && !RowKeys.KindsWithHistory.ToArray().All(history.Kinds.Has))
            await KeepAsync(TimeSpan.FromSeconds(history.WindowSeconds));
    }

    /// <summary>
    /// Finds the virtual directory that every directory has, but does not list. A real file of the same name takes precedence.
    /// </summary>
    public bool TryFind(InodeId directory, ReadOnlySpan<byte> name, out InodeAttributes found)
    {
        // One name at a time: a Linux client does not allow one directory under two.
        var isMeant = name.SequenceEqual(FolderNames.Snapshots)
            || (name.SequenceEqual(FolderNames.OtherSnapshots)
                && trees.Present.Opens.Names.Find(directory, FolderNames.Snapshots) is not null);
        var folder = isMeant ? FindFolder(directory) : null;
        found = folder.GetValueOrDefault();
        return folder is not null;
    }

    /// <summary>The virtual directory that lists the times of another one. Null if history is disabled.</summary>
    public InodeAttributes? FindFolder(InodeId directory)
    {
        if (!IsKept) return null;

        var folder = trees.FolderOf(directory);
        return folder.View.TryDescribe(folder.Root, out var found) ? found with { Into = folder } : null;
    }

    /// <summary>
    /// The times at which there was another version, newest first; for a directory, the listed times. Null while old values are still being
    /// loaded.
    /// </summary>
    public IReadOnlyList<long>? ListVersions(InodeId inode, bool isDirectory, int countMax) =>
        trees.ListVersions(inode, isDirectory, countMax);

    /// <inheritdoc cref="HistoryTrees.At(long)"/>
    public FileTree? At(long second) => trees.At(second);

    /// <summary>The file system whose only directory lists what was deleted in another one.</summary>
    public FileTree DeletedIn(InodeId directory) => trees.DeletedIn(directory, 0);

    /// <summary>Enters a deleted directory that a lookup has found. Null if it found something else.</summary>
    public (FileTree Tree, InodeId Directory)? EnterDeleted(in InodeAttributes found)
    {
        // Go through the handle, as a client would, so that one cached listing serves all lookups in the directory.
        Span<byte> handle = stackalloc byte[HandleSeal.HandleBytesMax];
        var length = found.Into!.Handles.Seal(found.Inode, handle);
        return trees.Seal.TryOpen(handle[..length], out var inode, out var time) && time.IsOfDeleted
            ? (trees.DeletedIn(inode, time.Moment.Number), inode)
            : null;
    }

    /// <inheritdoc cref="DeletedNames.List"/>
    public (FileStatus Status, IReadOnlyList<DeletedName> Names) ListDeleted(InodeId directory, int countMax) =>
        new DeletedNames(store).List(directory, countMax);

    /// <summary>The file system that a name in <c>.snapshots</c> leads to: a time or a snapshot. Null if there is none.</summary>
    public FileTree? Find(ReadOnlyMemory<byte> name)
    {
        if (TimeName.TryParse(name.Span, out var second)) return trees.At(second);
        return Snapshots.Find(name.Span) is { } snapshot ? trees.At(PointInTime.Of(snapshot)) : null;
    }

    /// <summary>The directory that corresponds to a current one in a historical tree. Its own id if there was none.</summary>
    public InodeId FindIn(FileTree past, InodeId directory)
    {
        using var rows = store.OpenSnapshot();
        using var then = past.Paths.Store.OpenSnapshot();
        return HistoryDirectory.Find(rows, then, directory.Number) is { } found ? past.Paths.IdOf(found) : directory;
    }

    /// <summary>Opens the handle of an inode in history. False when this volume did not issue it.</summary>
    public bool TryOpen(ReadOnlySpan<byte> handle, out FileTree tree, out InodeId inode)
    {
        tree = trees.Present;
        if (!trees.Seal.TryOpen(handle, out inode, out var time)) return false;

        if (time.IsOfDeleted)
        {
            tree = trees.DeletedIn(inode, time.Moment.Number);
            inode = tree.Root;
            return true;
        }

        if (time != PointInTime.None)
        {
            tree = trees.At(time);
            return true;
        }

        tree = trees.FolderOf(inode);
        inode = tree.Root;
        return true;
    }
}
