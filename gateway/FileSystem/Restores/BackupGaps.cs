using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>What a restore from a backup cannot bring back, and therefore must not take away.</summary>
internal sealed class BackupGaps
{
    private readonly IVolumeStore _store;
    private readonly IRowReader _past;
    private readonly IBackedUpFiles _backup;

    /// <summary>The directories that are left out now.</summary>
    private readonly HashSet<ulong> _excluded;

    public BackupGaps(IVolumeStore store, IRowReader past, IBackedUpFiles backup)
    {
        using var rows = store.OpenSnapshot();
        (_store, _past, _backup, _excluded) = (store, past, backup, [.. BackupExclusionRows.List(rows)]);
    }

    /// <summary>True for a file of the backup whose content it does not have in full.</summary>
    public bool Lacks(ulong source, in Inode inode) => !inode.IsDirectory && !FileExtents.SlicesOf(_past, source, inode).All(_backup.Has);

    /// <summary>
    /// True for what is left out of the backup now. Also for a file that the point lacks: it would be removed from its new place, and not
    /// return to the old one.
    /// </summary>
    public bool Pins(PresentInode present)
    {
        using var rows = _store.OpenSnapshot();
        return BackupExclusionRows.IsWithin(rows, present.Number, _excluded)
            || InodeRows.TryGet(_past, present.Number, out var then) && then.Generation == present.Version.Inode.Generation
            && Lacks(present.Number, then);
    }
}
