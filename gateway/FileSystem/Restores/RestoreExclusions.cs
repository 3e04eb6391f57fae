using Gateway.FileSystem.History;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>What a restore leaves alone. It never removes or replaces a file without history, because no undo could return that.</summary>
internal sealed class RestoreExclusions
{
    private readonly IVolumeStore _store;
    private readonly IRowReader _past;
    private readonly bool _areUsed;

    /// <summary>Or of a backup, which has the excluded files too.</summary>
    private readonly bool _isOfSnapshot;

    /// <summary>The moment to which an undo returns; null for a preview.</summary>
    private readonly uint? _undo;

    /// <summary>The excluded directories, and those above them.</summary>
    private readonly HashSet<ulong> _above;

    public RestoreExclusions(IVolumeStore store, IRowReader past, RestoreJob job)
    {
        using var rows = store.OpenSnapshot();
        (_store, _past, _areUsed) = (store, past, ExclusionRows.AreUsed(rows));
        _isOfSnapshot = job.Backup is not null || _areUsed && Snapshot.ReadAll(rows).Exists(named => named.Number == job.Moment.Number);
        _undo = _areUsed && job is { Undo: not 0, Backup: null } && PointInTime.TryFind(rows, job.Undo, out var undo)
            ? undo.Moment.Number
            : null;
        _above = [.. ExclusionRows.List(rows).SelectMany(top => Ancestors.Attached(rows, top)).Select(one => one.Number)];
    }

    /// <summary>Null for a restore from the history.</summary>
    public BackupGaps? Gaps { get; init; }

    /// <summary>True for an earlier version whose content may be gone.</summary>
    public bool Lacks(ulong source, InodeVersion version) =>
        _areUsed && !_isOfSnapshot && version.Inode.IsFile && ExclusionRows.Covers(_past, source);

    /// <summary>
    /// True for a file without history, and for a directory that may have one below it. Also for a file that had none then: it would be
    /// removed from its new place, and not return to the old one.
    /// </summary>
    public bool Pins(PresentInode present)
    {
        if (Gaps?.Pins(present) == true) return true;
        if (present.IsDirectory) return Pins(present.Number);
        if (!_areUsed || !present.Version.Inode.IsFile) return false;

        // The restore itself gives a file a history when it shares its content, which is too late for the undo.
        using var rows = _store.OpenSnapshot();
        return ExclusionRows.Covers(rows, present.Number) || Lacks(present.Number, present.Version)
            || _undo is { } moment && WindowView.WasExcluded((IHistoryView)_past, present.Number, moment);
    }

    /// <inheritdoc cref="Pins(PresentInode)"/>
    public bool Pins(ulong directory)
    {
        if (!_areUsed) return false;

        using var rows = _store.OpenSnapshot();
        return _above.Contains(directory) || ExclusionRows.Contains(rows, directory);
    }
}
