using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Simulation.History;

/// <summary>Checks H3, when the floor has just reached the present: the store keeps exactly what something refers to.</summary>
internal static class LeftoverCheck
{
    private const int SlicesMax = 10_000;

    public static void Check(IRowReader rows, RecordedHistory recorded)
    {
        var history = HistoryRow.Find(rows);
        var runs = SlicedRun.ReadAll(rows, 0, uint.MaxValue);
        if (runs.Exists(run => run.Number < (history?.FloorRun ?? uint.MaxValue)))
            throw new ViolationException($"H3: run {runs[0].Number} is kept behind the floor");

        var needed = recorded.Rows.Values.Select(row => FileChange.SliceOf(row.Value)?.Id).OfType<SliceId>()
            .Concat(Checkpoint.ReadAll(rows).SelectMany(manifest => manifest.AllSlices).Select(slice => slice.Id))
            .Concat(runs.SelectMany(run => run.Slices).Select(slice => slice.Id)).ToHashSet();
        var kept = new SliceRef[SlicesMax];
        if (SpilledRows.ReadSlices(rows, null, kept) > 0) throw new ViolationException($"H3: the journal keeps {kept[0]}, which the nodes have");
        foreach (var slice in kept.AsSpan(0, SystemRows.ReadLiveSlices(rows, null, kept)))
        {
            if (!needed.Remove(slice.Id)) throw new ViolationException($"H3: slice {slice.Id} is kept, and nothing needs it");
        }

        if (needed.Count > 0) throw new ViolationException($"H2: slice {needed.First()} is needed, and not kept");
        CheckMoments(rows, history);
    }

    private static void CheckMoments(IRowReader rows, HistoryRow? history)
    {
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(Moment.KeyPrefix); more; more = cursor.MoveNext())
        {
            if (!Moment.TryRead(cursor.Key, cursor.Value, out var moment)) break;
            if (moment.Number < (history?.Floor ?? uint.MaxValue)) throw new ViolationException($"H3: {moment} is kept behind the floor");
        }
    }
}
