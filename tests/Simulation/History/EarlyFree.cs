using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;

namespace Gateway.Simulation.History;

/// <summary><see cref="WrongRule.FreedBeforeFloor"/>: frees the slices that died before where the floor is about to be.</summary>
internal static class EarlyFree
{
    public static void Run(IRowReader rows, uint keptSeconds, ISliceStorage slices)
    {
        var present = Moment.FindPresent(rows);
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(Moment.KeyPrefix); more; more = cursor.MoveNext())
        {
            if (!Moment.TryRead(cursor.Key, cursor.Value, out var moment)) return;
            if (moment.ServedSeconds + keptSeconds > present.ServedSeconds) continue;
            FreeDead(rows, moment.Number, slices);
            return;
        }
    }

    /// <summary>Frees all slices that died up to a moment, whoever needs them.</summary>
    public static void FreeDead(IRowReader rows, uint upTo, ISliceStorage slices)
    {
        var found = new List<SliceId>();
        using var cursor = rows.OpenCursor();
        for (var more = cursor.Seek(DeadSlice.KeyPrefix); more; more = cursor.MoveNext())
        {
            if (!DeadSlice.TryRead(cursor, out var dead) || dead.Death > upTo) break;
            found.Add(dead.Slice.Id);
        }

        slices.Discard(found.ToArray());
    }
}
