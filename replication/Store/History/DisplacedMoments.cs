using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Replication.Store.History;

/// <summary>
/// Decides about the rows of moments whose seconds are later than the present one, because the clock has gone back. No lookup finds them
/// there. Whether the clock was wrong before it went back or after shows only later:
/// <list type="bullet">
/// <item>It runs on and passes their seconds. Then they were wrong, and their rows go.</item>
/// <item>
/// It jumps over all of them, and has been behind for less time than they span. Then they were right, and the rows of the moments since
/// go instead.
/// </item>
/// </list>
/// A moment without a row cannot be found by a time. Its old values stay. So that the times before a step back do not lack all that
/// changed while the clock was ahead, the last moment gets a second row, at the second when it was by the new clock.
/// </summary>
internal static class DisplacedMoments
{
    /// <summary>Rows that one mutation deletes.</summary>
    private const int DeletedMax = 10_000;

    /// <summary>Makes way for a new moment, so that the rows up to its second are in the order of their numbers.</summary>
    /// <param name="rows">The present rows.</param>
    /// <param name="last">The moment that ends.</param>
    /// <param name="next">The one that begins.</param>
    /// <param name="isLastOwn">This owner has begun the last moment, so the served time between both is all the time between them.</param>
    public static MomentWay MakeWay(IRowReader rows, Moment last, Moment next, bool isLastOwn)
    {
        if (RecordClock.IsAhead((last.Second + 1) * StoreLimits.Second, next.Second * StoreLimits.Second))
            return new MomentWay(next.Second, [], MoveBack(rows, last, next, isLastOwn));

        var passed = new Queue<long>();
        var (newest, oldest, isOrdered, isWhole) = (default(Moment), default(Moment), true, true);
        using (var cursor = rows.OpenCursor())
        {
            var more = cursor.Seek(Moment.KeyOf(next.Second));
            for (; more && Moment.TryRead(cursor.Key, cursor.Value, out var moment) && moment.Second > last.Second;
                more = cursor.MoveNext())
            {
                if (passed.Count == 0) newest = moment;
                else isOrdered &= moment.Number < oldest.Number;
                oldest = moment;
                passed.Enqueue(moment.Second);
                if (passed.Count <= DeletedMax) continue;
                passed.Dequeue();
                isWhole = false;
            }
        }

        if (passed.Count == 0) return new MomentWay(next.Second, [], null);
        if (isOrdered && HasJumpedOver(rows, last, next, newest) && FindSince(rows, last, oldest) is { } since
            && last.Second - since.FindLast(moment => moment.Number > newest.Number).Second < newest.Second - oldest.Second)
        {
            return new MomentWay(next.Second, since.ConvertAll(moment => moment.Second), last with { Second = newest.Second + 1 });
        }

        // If there are too many, the new moment gets an earlier second, and the next mutation goes on from there.
        return new MomentWay(isWhole ? next.Second : passed.Peek(), passed, null);
    }

    // Null if there is no free second. Rows that exist stay, because the new clock may be the wrong one.
    private static Moment? MoveBack(IRowReader rows, Moment last, Moment next, bool isLastOwn)
    {
        var second = next.Second - Math.Max(0, (long)next.ServedSeconds - last.ServedSeconds) - 1;
        if (Moment.TryFindBefore(rows, next.Second, out var before))
        {
            // The time between two owners was not measured. The earliest possible second hides no change from a later time.
            if (!isLastOwn) second = Math.Min(second, before.Second + last.ServedSeconds - before.ServedSeconds - 1);
            second = Math.Max(second, before.Second + 1);
        }

        return second < next.Second ? last with { Second = second } : null;
    }

    private static bool HasJumpedOver(IRowReader rows, Moment last, Moment next, Moment newest)
    {
        using var cursor = rows.OpenCursor();
        return newest.Second + 1 < next.Second
            && last.Second + (next.ServedSeconds - last.ServedSeconds) < newest.Second
            && newest.Number >= HistoryRow.Find(rows)?.Floor
            && cursor.Seek(Moment.KeyPrefix) && cursor.Key.SequenceEqual(Moment.KeyOf(newest.Second));
    }

    // The moments since the clock went back, the newest first. Null if there are too many.
    private static List<Moment>? FindSince(IRowReader rows, Moment last, Moment oldest)
    {
        List<Moment> since = [last];
        using var cursor = rows.OpenCursor();
        var more = cursor.Seek(Moment.KeyOf(last.Second - 1));
        for (; more && Moment.TryRead(cursor.Key, cursor.Value, out var moment) && moment.Number > oldest.Number; more = cursor.MoveNext())
        {
            if (since.Count == DeletedMax) return null;
            since.Add(moment);
        }

        return since;
    }
}

/// <summary>What changes before a new moment gets its row.</summary>
/// <param name="Second">Of the new moment.</param>
/// <param name="Deleted">The seconds whose rows go.</param>
/// <param name="Moved">The last moment, if it gets a row at another second.</param>
internal readonly record struct MomentWay(long Second, IReadOnlyCollection<long> Deleted, Moment? Moved);
