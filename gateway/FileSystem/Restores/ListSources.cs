using Gateway.FileSystem.Changes;
using Gateway.FileSystem.History;
using Gateway.FileSystem.Security;
using Gateway.FileSystem.Tables;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.FileSystem.Restores;

/// <summary>Finds the directory whose list a place follows: the nearest that has its own, or had when it was deleted.</summary>
internal sealed class ListSources(IVolumeStore store, IRowReader past)
{
    private readonly AncestorValues<ListSource> _latest = new(default);
    private readonly AncestorValues<ListSource> _historical = new(default);

    /// <summary>For the content of a directory where it is now, or last was.</summary>
    public ListSource FindLatest(ulong directory) => Find(_latest, null, directory);

    /// <summary>For an inode where it was at the restored time.</summary>
    public ListSource FindHistorical(ulong number) =>
        NameRows.TryGetPlace(past, number, out var directory, out _) ? Find(_historical, past, directory) : default;

    private ListSource Find(AncestorValues<ListSource> known, IRowReader? tree, ulong directory)
    {
        using var rows = store.OpenSnapshot();
        var latest = new LatestRows(rows, null);
        return known.Of(tree ?? latest, directory, (above, number) => InodePermissions.Find(latest, number) is { Origin.IsOwn: true }
            ? new ListSource(number, 0)
            : above with { Levels = above.Levels + 1 });
    }
}

/// <param name="Directory">0 if none has its own ACL.</param>
/// <param name="Levels">How far it is above the directory of the place.</param>
internal readonly record struct ListSource(ulong Directory, int Levels);
