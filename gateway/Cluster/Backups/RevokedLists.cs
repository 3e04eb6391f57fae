using Gateway.FileSystem;
using Gateway.FileSystem.Changes;
using Gateway.FileSystem.Grants;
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
/// <param name="warnings">Gets a sentence about each difference.</param>
internal sealed class RevokedLists(string volume, SidMap sids, TimeProvider time, List<string> warnings)
{
    /// <summary>Far more than a cluster has shares.</summary>
    private const int FoldersMax = 10_000;

    private readonly List<(InodeId Folder, InodePermissions Permissions)> _later = [];

    public bool IsEmpty => _later.Count == 0;

    /// <summary>Rebuilds the rows of the latest point, unless that is the chosen one.</summary>
    /// <param name="scratch">A directory that it may create and delete.</param>
    /// <exception cref="BackupException">The target does not answer.</exception>
    public async Task ReadAsync(VolumeBackup backup, ObjectId chosen, string scratch, CancellationToken cancellation)
    {
        try
        {
            var search = await PointSearch.OpenAsync(backup, null, cancellation);
            var latest = search is null ? null : await search.FindAsync(mayBePartial: true, cancellation);
            if (latest is null || latest.Id <= chosen) return;

            await using var point = new OpenedPoint(scratch, time, _ => { });
            await point.LoadAsync(Guid.Empty, latest, cancellation);
            using var rows = point.OpenRows();
            Read(rows);
        }
        catch (Exception error) when (error is InvalidDataException
            or BackupException { Fault: BackupFault.Damaged or BackupFault.TooNew or BackupFault.Full })
        {
            warnings.Add($"People who were taken off a share of volume {volume} later may be back: {error.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>Takes the lists from the rows of a later point.</summary>
    /// <exception cref="InvalidDataException">They are forged.</exception>
    public void Read(IRowReader rows)
    {
        if (!rows.TryGet(RowKeys.Limits, out _)) return;

        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek([RowKeys.InodePrefix]); more && cursor.Key[0] == RowKeys.InodePrefix; more = cursor.MoveNext())
        {
            if (Inode.Read(cursor.Value) is not { IsDirectory: true, Limit: not ShareLimit.None } inode) continue;
            if (_later.Count == FoldersMax || cursor.Key.Length != RowKeys.OneNumberBytes)
                throw new InvalidDataException("the latest point has lists that no cluster makes");

            var number = RowKeys.FirstNumber(cursor.Key);
            _later.Add((new InodeId(number, inode.Generation), InodePermissions.Read(rows, number, inode)));
        }
    }

    /// <summary>False if the store has refused a change.</summary>
    public async Task<bool> ApplyAsync(IVolumeStore store, CancellationToken cancellation)
    {
        await using var tree = await OpenAsync(store, cancellation);
        foreach (var (folder, later) in _later)
        {
            if (Compare(store, folder, later) is not { } job) continue;

            var status = (await tree.Mutations.RunAsync(new GrantMutation(tree.Mutations.Volume, folder, job), cancellation)).Status;
            if (status is not (FileStatus.Ok or FileStatus.TooManyLinks)) return false;
            Warn(job, isNarrowed: status == FileStatus.Ok);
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
            if (Compare(copy, folder, later) is not { } job) continue;

            using var rows = copy.OpenSnapshot();
            InodeRows.TryGet(rows, folder, out var inode);
            var before = InodePermissions.Read(rows, folder.Number, inode);
            var after = new GrantMutation(tree.Mutations.Volume, folder, job).Decide(rows, folder.Number, inode, before);
            if (after is not null) narrowed.Set(folder.Number, inode, after);
            Warn(job, isNarrowed: after is not null);
        }

        return narrowed;
    }

    private ValueTask<FileTree> OpenAsync(IVolumeStore store, CancellationToken cancellation) => FileTree.OpenAsync(
        store, new FileTreeOptions { BackgroundPeriod = TimeSpan.Zero }, time, NullLogger.Instance, null, sids, cancellation);

    private void Warn(PermissionJob job, bool isNarrowed)
    {
        var outcome = isNarrowed ? "and that stays so" : "but they are back, because its list is too long";
        warnings.Add(PlainText.Of($"People lost access to {job.Path} in volume {volume} later, {outcome}."));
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
