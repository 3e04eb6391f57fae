using Gateway.Replication.Slices;

namespace Gateway.Replication.Rows.History;

/// <summary>Says what the snapshots need.</summary>
/// <param name="all">The oldest first.</param>
public sealed class SnapshotTable(IReadOnlyList<Snapshot> all)
{
    /// <summary>The run with the oldest old values that they need; null without any.</summary>
    public uint? FirstRun => all.Count == 0 ? null : all[0].Run;

    public static SnapshotTable Read(IRowReader rows) => new(Snapshot.ReadAll(rows));

    /// <summary>
    /// Which of them need a slice whose last reference went in a moment. The result is empty if <c>First</c> is not less than <c>End</c>.
    /// </summary>
    /// <remarks>Those that are older than its end and younger than its beginning. It is below the marks of all these.</remarks>
    public (int First, int End) FindNeeding(SliceId slice, uint death)
    {
        var end = CountBefore(death);
        var first = end;
        while (first > 0 && slice < all[first - 1].Mark) first--;
        return (first, end);
    }

    public bool Need(SliceId slice, uint death)
    {
        var end = CountBefore(death);
        return end > 0 && slice < all[end - 1].Mark;
    }

    /// <summary>True if there is one from a moment on and before another.</summary>
    public bool HasAny(uint from, uint before)
    {
        var end = CountBefore(before);
        return end > 0 && all[end - 1].Number >= from;
    }

    private int CountBefore(uint number)
    {
        var (low, high) = (0, all.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (all[middle].Number < number) low = middle + 1;
            else high = middle;
        }

        return low;
    }
}
