using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.FileSystem.History;

/// <summary>
/// Finds out once whether snapshots that an earlier version took of a spread volume have lost content. They now keep the rest.
/// </summary>
/// <remarks>One loop searches. Any thread may read the result.</remarks>
internal sealed class SnapshotLosses(IVolumeStore store, TimeProvider clock)
{
    /// <summary>After a search that lacked old values. They may still be loading.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(10);

    private volatile IReadOnlyList<Snapshot> _found = [];
    private long? _searchedAt;
    private bool _isDone;

    /// <summary>The names of the snapshots that still exist and have lost content.</summary>
    public List<string> List()
    {
        if (_found.Count == 0) return [];
        using var rows = store.OpenSnapshot();
        return [.. _found.Where(named => Snapshot.Find(rows, named.Name)?.Number == named.Number).Select(named => named.Name)];
    }

    public Task RunAsync(CancellationToken stopping) =>
        _isDone || _searchedAt is { } last && clock.GetElapsedTime(last) < RetryPause
            ? Task.CompletedTask
            : Task.Run(() => Search(stopping), stopping);

    private void Search(CancellationToken stopping)
    {
        _searchedAt = clock.GetTimestamp();
        Dictionary<string, Snapshot> suspects;
        using (var rows = store.OpenSnapshot()) suspects = SnapshotMarks.FindSuspects(rows).ToDictionary(named => named.Name);

        var search = new UnreadableSearch(store, new HashSet<SliceId>(), stopping);
        if (suspects.Count > 0) search.SearchAll();
        var files = search.Found.Where(file => file.Snapshot is not null && suspects.ContainsKey(file.Snapshot)).ToList();
        _found = [.. files.Where(file => file.IsFreed).Select(file => suspects[file.Snapshot!]).Distinct().OrderBy(named => named.Number)];
        _isDone = files.TrueForAll(file => file.IsFreed);
    }
}
