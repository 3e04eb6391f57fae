using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>
/// Ends the history of what is older than a time that the volume was served. The moments before lose their rows, some at a time.
/// </summary>
/// <param name="keptSeconds">How much is kept, in seconds in which the volume was served.</param>
/// <param name="leastFloor">The moments before the one with this number go too, however young they are.</param>
internal sealed class MoveFloor(uint keptSeconds, uint leastFloor = 0) : SystemMutation
{
    private const int DeletedMax = 1000;

    /// <summary>True when more rows of old moments are to be deleted.</summary>
    public bool HasMore { get; private set; }

    public override void Execute(MutationContext context)
    {
        var history = HistoryRow.Find(context);
        if (history is not null)
        {
            var moved = history;
            var least = Math.Max(leastFloor, FindOldEnough(context, Moment.FindPresent(context).ServedSeconds, keptSeconds));
            if (least > history.Floor && Moment.TryFindFirst(context, moment => moment.Number >= least, out var floor))
                moved = history with { Floor = floor.Number, FloorRun = floor.Run, FloorSecond = floor.Second };
            moved = moved with { FloorSecond = FindFloorSecond(context, moved) };
            moved = moved with { FirstRun = Math.Min(moved.FloorRun, SnapshotTable.Read(context).FirstRun ?? uint.MaxValue) };
            if (moved != history) context.Put(HistoryRow.Key, moved.ToValue());
            history = moved;
        }

        var old = FindOlder(context, history?.Floor ?? uint.MaxValue);
        foreach (var second in old) context.Delete(Moment.KeyOf(second));
        HasMore = old.Count == DeletedMax;
    }

    /// <summary>Number of the newest moment that is old enough to be the floor; 0 if there is none.</summary>
    /// <param name="rows">The present rows.</param>
    /// <param name="servedSeconds">How long the volume has been served by now.</param>
    /// <param name="keptSeconds">How much of that is kept.</param>
    public static uint FindOldEnough(IRowReader rows, uint servedSeconds, uint keptSeconds)
    {
        if (servedSeconds < keptSeconds) return 0;

        var wanted = servedSeconds - keptSeconds;
        if (!Moment.TryFindFirst(rows, moment => moment.ServedSeconds > wanted, out var later)) return Moment.FindPresent(rows).Number;
        return Moment.TryFindBefore(rows, later.Second, out var found) ? found.Number : 0;
    }

    /// <summary>The second of the oldest moment that can be found by a time. It changes when the clock jumps over the floor.</summary>
    public static long FindFloorSecond(IRowReader rows, HistoryRow history) =>
        Moment.TryFindFirst(rows, moment => moment.Number >= history.Floor, out var first) ? first.Second : history.FloorSecond;

    // By their numbers: after the clock has gone back, old moments may also be later than the present one.
    private static List<long> FindOlder(MutationContext context, uint floor)
    {
        var old = new List<long>();
        using var cursor = context.OpenCursor();
        Collect(Moment.KeyPrefix, Moment.FindPresent(context).Second + 1);
        var isKept = Moment.TryFindFirst(context, moment => moment.Number >= floor, out var first);
        Collect(Moment.KeyOf(isKept ? first.Second - 1 : Moment.FindPresent(context).Second), 0);
        return old;

        void Collect(ReadOnlySpan<byte> from, long earliest)
        {
            for (var more = cursor.Seek(from); more && old.Count < DeletedMax; more = cursor.MoveNext())
            {
                if (!Moment.TryRead(cursor.Key, cursor.Value, out var moment) || moment.Second < earliest) break;
                if (moment.Number < floor) old.Add(moment.Second);
            }
        }
    }
}
