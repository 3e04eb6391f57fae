using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Ends the history of what is too old, and frees what no view of the history needs.</summary>
internal sealed class HistoryFloor(IVolumeStore store, ILogger logger)
{
    private const int FreedMax = 1000;

    /// <summary>Ends the history of what is older, and frees what only that needed.</summary>
    /// <param name="keptSeconds">How much is kept, in seconds in which the volume was served.</param>
    /// <param name="leastFloor">The moments before the one with this number go too, however young they are.</param>
    /// <returns>The bytes of content that were freed.</returns>
    public async Task<long> MoveAsync(uint keptSeconds, uint leastFloor)
    {
        if (!await RaiseMarksAsync()) return 0;
        var move = new MoveFloor(keptSeconds, leastFloor);
        while (await store.ExecuteAsync(move) == StoreOutcome.Ok && move.HasMore) { }

        // Only now that the floor is committed, so that no view needs any of it.
        var next = DeadSlice.KeyPrefix.ToArray();
        var freed = 0L;
        List<DeadSlice> free;
        do
        {
            using (var present = store.OpenSnapshot()) free = DeadSlice.FindFree(present, ref next, FreedMax);
            if (await store.ExecuteAsync(new FreeHistory(free)) != StoreOutcome.Ok) break;
            freed += free.Sum(dead => (long)dead.Slice.Length);
        }
        while (free.Count == FreedMax);
        return freed;
    }

    // False while a mark may be too low. Nothing may be freed then.
    private async Task<bool> RaiseMarksAsync()
    {
        List<Snapshot> doubtful;
        using (var present = store.OpenSnapshot()) doubtful = SnapshotMarks.FindDoubtful(present);
        if (doubtful.Count == 0) return true;

        Log.SnapshotsInDoubt(logger, doubtful.Count, doubtful[0].Name);
        return await store.ExecuteAsync(new RaiseMarks()) == StoreOutcome.Ok;
    }
}
