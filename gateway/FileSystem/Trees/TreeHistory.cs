using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.Trees;

/// <summary>A file system as it was at any second that its history reaches back to. Thread-safe.</summary>
[SuppressMessage("Maintainability", "CA1506", Justification = "The entrance to all parts of the past.")]
internal sealed class TreeHistory(IVolumeStore store, HistoryTrees trees, TimeProvider clock)
{
    /// <summary>How long the past is kept, unless somebody says so.</summary>
    public static readonly TimeSpan UsualWindow = TimeSpan.FromDays(7);

    public static readonly TimeSpan WindowMax = TimeSpan.FromDays(3650);

    /// <summary>True if the volume keeps its past.</summary>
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

    /// <summary>Begins to keep the past, or changes for how long it is kept; null ends it. NotEmpty if there are snapshots.</summary>
    public async ValueTask<FileStatus> KeepAsync(TimeSpan? window)
    {
        var keep = new SetHistory(window is { } kept ? (uint)kept.TotalSeconds : null, new RowKinds(RowKeys.KindsWithHistory));
        var status = StoreStatus.Of(await store.ExecuteAsync(keep));
        return status == FileStatus.Ok && keep.IsRefused ? FileStatus.NotEmpty : status;
    }

    /// <summary>Begins to keep the past, unless somebody has switched that on or off before.</summary>
    public ValueTask<FileStatus> KeepFromNowAsync()
    {
        using var rows = store.OpenSnapshot();

        // This row stays when the history is switched off.
        return Moment.FindPresent(rows).Number == 0 ? KeepAsync(UsualWindow) : ValueTask.FromResult(FileStatus.Ok);
    }

    /// <summary>
    /// Lets a history that an earlier version began keep all kinds of rows that this one needs. To be called before the volume is served.
    /// If the volume takes no change now, <see cref="HistoryNames"/> fills in until the next time.
    /// </summary>
    public async ValueTask UpgradeAsync()
    {
        HistoryRow? history;
        using (var rows = store.OpenSnapshot()) history = HistoryRow.Find(rows);
        if (history?.Kinds.Has(RowKeys.OwnNamePrefix) == false) await KeepAsync(TimeSpan.FromSeconds(history.WindowSeconds));
    }

    /// <summary>Finds what is in every directory though it is not listed there. A file with the same name comes first.</summary>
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

    /// <summary>The directory in which the times of another one are listed. Null if the volume does not keep its past.</summary>
    public InodeAttributes? FindFolder(InodeId directory)
    {
        if (!IsKept) return null;

        var folder = trees.FolderOf(directory);
        return folder.View.TryDescribe(folder.Root, out var found) ? found with { Into = folder } : null;
    }

    /// <summary>
    /// The times at which there was another version, newest first: of a directory those that are listed in it. Null while old values are
    /// still being loaded.
    /// </summary>
    public IReadOnlyList<long>? ListVersions(InodeId inode, bool isDirectory, int countMax) =>
        trees.ListVersions(inode, isDirectory, countMax);

    /// <inheritdoc cref="HistoryTrees.At(long)"/>
    public FileTree? At(long second) => trees.At(second);

    /// <summary>The file system whose only directory lists what was deleted in another one.</summary>
    public FileTree DeletedIn(InodeId directory) => trees.DeletedIn(directory, 0);

    /// <summary>Goes on in a deleted directory that was found. Null if something else was.</summary>
    public (FileTree Tree, InodeId Directory)? EnterDeleted(in InodeAttributes found)
    {
        // As a client does that comes back with the handle: so the directory is listed once for everything that is looked up in it.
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

    /// <summary>What a present directory was in the file system of a time. Its own id if it was not there.</summary>
    public InodeId FindIn(FileTree past, InodeId directory)
    {
        using var rows = store.OpenSnapshot();
        using var then = past.Paths.Store.OpenSnapshot();
        return HistoryDirectory.Find(rows, then, directory.Number) is { } found ? past.Paths.IdOf(found) : directory;
    }

    /// <summary>Opens the handle of an inode of the past. False when this volume did not make it.</summary>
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
