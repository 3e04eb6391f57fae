using Gateway.FileSystem;
using Gateway.FileSystem.Access;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Grants;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.FileSystem.Trees;
using Gateway.Replication.Backups;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Gateway.Cluster.Backups;

/// <summary>
/// Keeps those out of an earlier state of a volume who were taken off the list of a share since. That list is in the rows of the volume,
/// and limits all below its folder (ADR 56). The later rows may be forged, so they only take access away, and cannot make a restore fail.
/// </summary>
/// <remarks>A deleted folder has its last list in its tombstone. Without that, nothing says who was still on it, so nobody is.</remarks>
/// <param name="warnings">Gets a sentence about each difference.</param>
internal sealed class RevokedLists(string volume, SidMap sids, TimeProvider time, List<string> warnings)
{
    /// <summary>Far more than a cluster has shares.</summary>
    private const int FoldersMax = 10_000;

    private static readonly InodePermissions OnlyRoot = new(0, 0, 0b111_000_000);

    private List<InodeId> _folders = [];
    private (uint Turn, ulong Counter)? _searched;

    /// <summary>The permissions are null if the folder is gone without a tombstone.</summary>
    private List<(InodeId Folder, InodePermissions? Permissions)> _later = [];

    public bool IsEmpty => _later.Count == 0;

    /// <summary>Rebuilds the rows of the latest point, unless that is the chosen one.</summary>
    /// <param name="openEarlier">Opens the rows of the chosen point.</param>
    /// <param name="scratch">A directory that it may create and delete.</param>
    /// <exception cref="BackupException">The target does not answer.</exception>
    public async Task ReadAsync(
        VolumeBackup backup, ObjectId chosen, Func<IRowView> openEarlier, string scratch, CancellationToken cancellation)
    {
        try
        {
            var search = await PointSearch.OpenAsync(backup, null, cancellation);
            var latest = search is null ? null : await search.FindAsync(mayBePartial: true, cancellation);
            if (latest is null || latest.Id <= chosen) return;

            await using var point = new OpenedPoint(scratch, time, _ => { });
            await point.LoadAsync(Guid.Empty, latest, cancellation);
            using var earlier = openEarlier();
            using var later = point.OpenRows();
            Read(earlier, later, latest.Id.Writer.Turn);
        }
        catch (Exception error) when (error is InvalidDataException
            or BackupException { Fault: BackupFault.Damaged or BackupFault.TooNew or BackupFault.Full })
        {
            warnings.Add($"People who were taken off a share of volume {volume} later may be back: {error.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>Takes the lists from the rows of a later point, in place of those that it had. The earlier rows must not change.</summary>
    /// <param name="turn">That of the writer of the later point.</param>
    /// <exception cref="InvalidDataException">The later rows are forged.</exception>
    public void Read(IRowReader earlier, IRowReader later, uint turn)
    {
        // The search reads all inodes. It finds the same folders until one gets or loses its list.
        var (latest, state) = (new LatestRows(later, null), (turn, ShareLimits.ReadCounter(later)));
        if (_searched != state) (_folders, _searched) = (FindFolders(earlier, latest), state);

        _later = _folders.ConvertAll(folder =>
            (folder, InodeRows.TryGet(latest, folder, out var inode) ? InodePermissions.Read(latest, folder.Number, inode) : null));
    }

    /// <summary>False if the store has refused a change.</summary>
    public async Task<bool> ApplyAsync(IVolumeStore store, CancellationToken cancellation)
    {
        await using var tree = await OpenAsync(store, cancellation);
        foreach (var (folder, later) in _later)
        {
            if (Compare(store, folder, later ?? OnlyRoot) is not { } job) continue;

            var status = (await tree.Mutations.RunAsync(new GrantMutation(tree.Mutations.Volume, folder, job), cancellation)).Status;
            if (status is not (FileStatus.Ok or FileStatus.TooManyLinks)) return false;
            Warn(job, isKnown: later is not null, isNarrowed: status == FileStatus.Ok);
        }

        return true;
    }

    /// <summary>The same for a copy, whose rows cannot be changed. Returns the store to serve.</summary>
    public async Task<NarrowedCopy> OverlayAsync(IVolumeStore copy, CancellationToken cancellation)
    {
        var narrowed = new NarrowedCopy(copy);
        await using var tree = await OpenAsync(copy, cancellation);
        foreach (var (folder, later) in _later)
        {
            if (Compare(copy, folder, later ?? OnlyRoot) is not { } job) continue;

            using var rows = copy.OpenSnapshot();
            InodeRows.TryGet(rows, folder, out var inode);
            var before = InodePermissions.Read(rows, folder.Number, inode);
            var after = new GrantMutation(tree.Mutations.Volume, folder, job).Decide(rows, folder.Number, inode, before);
            if (after is not null) narrowed.Set(folder.Number, inode, after);
            Warn(job, isKnown: later is not null, isNarrowed: after is not null);
        }

        return narrowed;
    }

    // The folders of the earlier state that have a list in either state.
    private static List<InodeId> FindFolders(IRowReader earlier, LatestRows latest)
    {
        List<InodeId> folders = [];
        if (ShareLimits.ReadCounter(earlier) == 0 && ShareLimits.ReadCounter(latest) == 0) return folders;

        using var cursor = earlier.OpenCursor();
        for (var more = cursor.Seek([RowKeys.InodePrefix]); more && cursor.Key[0] == RowKeys.InodePrefix; more = cursor.MoveNext())
        {
            if (Inode.Read(cursor.Value) is not { IsDirectory: true } inode) continue;

            var folder = new InodeId(RowKeys.FirstNumber(cursor.Key), inode.Generation);
            if (inode.Limit != ShareLimit.None || (InodeRows.TryGet(latest, folder, out var later) && later.Limit != ShareLimit.None))
                folders.Add(folder);
            if (folders.Count > FoldersMax) throw new InvalidDataException("the latest point has lists that no cluster makes");
        }

        return folders;
    }

    private ValueTask<FileTree> OpenAsync(IVolumeStore store, CancellationToken cancellation) => FileTree.OpenAsync(
        store, new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero }, time, NullLogger.Instance, null, sids, cancellation);

    private void Warn(PermissionJob job, bool isKnown, bool isNarrowed)
    {
        var outcome = isNarrowed ? "and that stays so" : "but they are back, because its list is too long";
        warnings.Add(PlainText.Of(isKnown || !isNarrowed
            ? $"People lost access to {job.Path} in volume {volume} later, {outcome}."
            : $"{job.Path} in volume {volume} was deleted later, and its last list is unknown. It admits only root, unless you give "
                + "--old-access."));
    }

    // Null if the later list takes nothing away.
    private PermissionJob? Compare(IVolumeStore store, InodeId folder, InodePermissions later)
    {
        using var rows = store.OpenSnapshot();
        if (!InodeRows.TryGet(rows, folder, out var inode) || !inode.IsDirectory) return null;

        var earlier = InodePermissions.Read(rows, folder.Number, inode);
        var job = new PermissionJob(folder, InodePath.Of(rows, folder.Number))
        {
            Grants = earlier.ToList(sids).NarrowTo(later.ToList(sids)),
            Limit = earlier.Limit == ShareLimit.None ? later.Limit : ShareLimit.None,
            TakesTop = earlier.Uid != 0 && later.Uid != earlier.Uid,
        };
        return job.ChangesLists || job.TakesTop ? job : null;
    }
}
