using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>Finds the directory whose list a place follows: the nearest that has its own, or had when it was deleted; 0 for none.</summary>
internal sealed class ListSources(IVolumeStore store, IRowReader past)
{
    private readonly AncestorValues<ulong> _latest = new(0);
    private readonly AncestorValues<ulong> _historical = new(0);

    /// <summary>For the content of a directory where it is now, or last was.</summary>
    public ulong FindLatest(ulong directory) => Find(_latest, null, directory);

    /// <summary>For an inode where it was at the restored time.</summary>
    public ulong FindHistorical(ulong number) =>
        NameRows.TryGetPlace(past, number, out var directory, out _) ? Find(_historical, past, directory) : 0;

    private ulong Find(AncestorValues<ulong> known, IRowReader? tree, ulong directory)
    {
        using var rows = store.OpenSnapshot();
        var latest = new LatestRows(rows, null);
        return known.Of(
            tree ?? latest, directory, (above, number) => InodePermissions.Find(latest, number) is { Origin.IsOwn: true } ? number : above);
    }
}
