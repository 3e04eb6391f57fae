using System.Buffers.Binary;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Trees;

/// <summary>Opens and caches the historical trees. Thread-safe.</summary>
/// <param name="present">The live tree.</param>
/// <param name="store">Its rows.</param>
/// <param name="identity">The identity of the volume.</param>
/// <param name="clock">Decides which times have passed.</param>
/// <param name="open">Opens a file system over other rows.</param>
internal sealed class HistoryTrees(
    FileTree present, IVolumeStore store, VolumeIdentity identity, TimeProvider clock, Func<ReadOnlyStore, HistoryOrigin, FileTree> open)
{
    /// <summary>Few are cached, because their listings may be long.</summary>
    private const int DeletedMax = 8;

    private readonly HistoryNames _names = new();
    private readonly SipHash _hash = new(identity.HandleKey);
    private readonly RecentTrees<PointInTime> _times = new();
    private readonly RecentTrees<InodeId> _folders = new();
    private readonly RecentTrees<(InodeId Directory, uint Gone)> _deleted = new(DeletedMax);

    public FileTree Present => present;

    public IVolumeStore Store => store;

    /// <summary>Opens the handles of all times.</summary>
    public HistorySeal Seal { get; } = new(identity.VolumeId, identity.HandleKey, PointInTime.None);

    private long Now => clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The file system as it was at a time. Null if the history does not reach back to it, or the time is in the future.</summary>
    public FileTree? At(long second) => Find(second) is { } time ? At(time) : null;

    /// <summary>Null if the history does not reach back to the time, or the time is in the future.</summary>
    public PointInTime? Find(long second)
    {
        using var rows = store.OpenSnapshot();
        return second <= Now && PointInTime.TryFind(rows, second, out var time) ? time : null;
    }

    public FileTree At(PointInTime time) => _times.GetOrAdd(time, () =>
    {
        var rows = new HistoryStore(store, time);
        var seal = new HistorySeal(identity.VolumeId, identity.HandleKey, time);
        var origin = time.StandsAlone
            ? new HistoryOrigin(this, seal, Key: 0) { Time = time, FileSystemId = KeyOf(time.Second) }
            : new HistoryOrigin(this, seal, KeyOf(time.Second)) { Time = time };
        return (open(rows, origin), () => !rows.IsIncomplete);
    });

    /// <summary>The file system whose only directory lists the times of another directory.</summary>
    public FileTree FolderOf(InodeId directory) => _folders.GetOrAdd(directory, () =>
    {
        var folder = new SnapshotFolder(store, this, directory, clock);
        var key = KeyOf(-(long)directory.Number);
        var origin = new HistoryOrigin(this, new FolderSeal(Seal, directory), key) { Folder = folder };
        return (open(folder, origin), () => !folder.IsIncomplete);
    });

    /// <summary>The file system whose only directory lists what was deleted in another one.</summary>
    /// <param name="directory">The directory whose deleted entries are listed.</param>
    /// <param name="gone">The moment in which it was deleted itself; 0 if it still exists.</param>
    public FileTree DeletedIn(InodeId directory, uint gone) => _deleted.GetOrAdd((directory, gone), () =>
    {
        var tree = OpenDeleted(directory, gone, out var folder);
        return (tree, () => folder.IsCurrent);
    });

    /// <summary>Like <see cref="DeletedIn"/>, for a directory that may never be listed.</summary>
    public FileTree OpenDeleted(InodeId directory, uint gone) => OpenDeleted(directory, gone, out _);

    /// <summary>The access rules for a historical tree.</summary>
    /// <param name="folder">Null for that of a point in time.</param>
    public HistoryAccess AccessIn(HistoryFolder? folder) => new(store, present.Mutations.Volume.Access, _names, folder);

    /// <inheritdoc cref="TreeHistory.ListVersions"/>
    public IReadOnlyList<long>? ListVersions(InodeId inode, bool isDirectory, int countMax)
    {
        if (!isDirectory)
        {
            using var rows = store.OpenSnapshot();
            return new FileVersions(store, rows, inode).List(Now, countMax);
        }

        var folder = new SnapshotFolder(store, this, inode, clock);
        var times = folder.ListTimes();
        return folder.IsIncomplete ? null : [.. times.Reverse().Take(countMax)];
    }

    /// <summary>Distinguishes the files of one time from those of others.</summary>
    public ulong KeyOf(long second)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, second);
        return unchecked((ulong)_hash.Hash(bytes)) | 1;
    }

    /// <summary>Distinguishes the listing of a directory's deleted entries from other such listings.</summary>
    public ulong KeyOfDeleted(ulong directory, uint gone) => (KeyOf((long)directory) ^ KeyOf(PointInTime.OfDeleted(gone).Second)) | 1;

    private FileTree OpenDeleted(InodeId directory, uint gone, out DeletedFolder folder)
    {
        folder = new DeletedFolder(store, this, directory, gone);
        var seal = new HistorySeal(identity.VolumeId, identity.HandleKey, PointInTime.OfDeleted(gone));
        var key = KeyOfDeleted(directory.Number, gone);
        return open(folder, new HistoryOrigin(this, new FolderSeal(seal, directory), key) { Folder = folder });
    }

    /// <summary>The handle of a virtual directory identifies the real directory that it belongs to.</summary>
    private sealed class FolderSeal(HistorySeal seal, InodeId directory) : HandleSeal(seal.VolumeId, new byte[KeyBytes])
    {
        public override int Seal(InodeId inode, Span<byte> destination) => seal.Seal(directory, destination);
    }
}
