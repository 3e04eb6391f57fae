using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>A time, and the moment whose end shows everything that was acknowledged before it.</summary>
/// <param name="Second">Seconds since 1970.</param>
/// <param name="Moment">Only its number and its run are used.</param>
internal readonly record struct PointInTime(long Second, Moment Moment)
{
    // Snapshots use the numbers above these, because moment numbers have 32 bits.
    private const long Deleted = -1L << 33;
    private const long Befores = -1L << 34;

    /// <summary>In handles: not a time, but the directory that lists the times.</summary>
    public static PointInTime None { get; } = new(-1, default);

    /// <summary>
    /// The time is served as a separate file system. Its files can then keep the same ids at all times, and backup programs recognize those
    /// that have not changed.
    /// </summary>
    public bool StandsAlone { get; init; }

    /// <summary>Created by <see cref="OfDeleted"/>.</summary>
    public bool IsOfDeleted => Second is <= Deleted and > Befores;

    /// <summary>Created by <see cref="Of"/>.</summary>
    public bool IsOfSnapshot => Second is <= -2 and > Deleted;

    /// <summary>The time of a snapshot. Distinct from every second, and from that of every other snapshot.</summary>
    public static PointInTime Of(Snapshot named) => new(-2 - (long)named.Number, new Moment(0, named.Number, 0, named.Run));

    /// <summary>In handles: not a time, but the directory that lists the deleted entries of another one.</summary>
    /// <param name="gone">The moment in which that directory itself was deleted; 0 if it still exists.</param>
    public static PointInTime OfDeleted(uint gone) => new(Deleted - gone, new Moment(0, gone, 0, 0));

    /// <summary>The end of the moment before the given one. Distinct from every second, and for every moment.</summary>
    public static PointInTime Before(uint moment, uint run) => new(Befores - moment, new Moment(0, moment - 1, 0, run));

    /// <summary>
    /// False when the history does not reach back to the time. The second in which a snapshot was taken resolves to that snapshot.
    /// </summary>
    public static bool TryFind(IRowReader rows, long second, out PointInTime time)
    {
        time = default;
        if (Snapshot.ReadAll(rows).Find(one => one.Second == second) is { } named)
        {
            time = Of(named);
            return true;
        }

        if (HistoryRow.Find(rows) is not { } history || !Moment.TryFindBefore(rows, second, out var moment)) return false;
        time = new PointInTime(second, new Moment(0, moment.Number, 0, moment.Run));
        return moment.Number >= history.Floor;
    }
}
