using Gateway.Replication.Rows.History;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Ends the history of what is too old, and frees what no view of the history needs.</summary>
internal sealed class HistoryFloor(IVolumeStore store, ILogger logger)
{
    private const int FreedMax = 1000;

    /// <summary>What died before this moment is either freed, or needed by one of <see cref="_snapshots"/>.</summary>
    private uint _sweptBefore;
    private List<Snapshot> _snapshots = [];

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
        return await SweepAsync();
    }

    // Reads only what the floor has passed since the last time, and what is younger than a snapshot that has gone.
    private async Task<long> SweepAsync()
    {
        uint floor;
        using (var present = store.OpenSnapshot())
        {
            var snapshots = Snapshot.ReadAll(present);
            _sweptBefore = _snapshots.Except(snapshots).Select(gone => gone.Number).Append(_sweptBefore).Min();
            (_snapshots, floor) = (snapshots, HistoryRow.Find(present)?.Floor ?? 0);
        }

        var freed = 0L;
        for (var next = DeadSlice.Key(_sweptBefore, default); next is not null;)
        {
            List<DeadSlice> free;
            using (var present = store.OpenSnapshot()) free = DeadSlice.FindFree(present, ref next, FreedMax);
            if (await store.ExecuteAsync(new FreeHistory(free)) != StoreOutcome.Ok) return freed;
            freed += free.Sum(dead => (long)dead.Slice.Length);
        }

        _sweptBefore = floor;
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
