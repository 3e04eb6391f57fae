using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.FileSystem.History;

/// <summary>A time, and the moment whose end shows what had been answered before it.</summary>
/// <param name="Second">Since 1970.</param>
/// <param name="Moment">Only its number and its run count.</param>
internal readonly record struct PointInTime(long Second, Moment Moment)
{
    // Names have the numbers above these, as moments have numbers of 32 bits.
    private const long Deleted = -1L << 33;
    private const long Befores = -1L << 34;

    /// <summary>In handles: no time, but the directory in which the times are listed.</summary>
    public static PointInTime None { get; } = new(-1, default);

    /// <summary>
    /// The time is served as a file system of its own. So its files can keep the numbers that they have at all times, and backup programs
    /// recognize those that have not changed.
    /// </summary>
    public bool StandsAlone { get; init; }

    /// <summary>Made by <see cref="OfDeleted"/>.</summary>
    public bool IsOfDeleted => Second is <= Deleted and > Befores;

    /// <summary>Unlike any second, and another one for each name.</summary>
    public static PointInTime Of(Snapshot named) => new(-2 - (long)named.Number, new Moment(0, named.Number, 0, named.Run));

    /// <summary>In handles: no time, but the directory with what was deleted in another one.</summary>
    /// <param name="gone">The moment in which that directory was deleted itself; 0 if it is there.</param>
    public static PointInTime OfDeleted(uint gone) => new(Deleted - gone, new Moment(0, gone, 0, 0));

    /// <summary>The end of the moment before another one. Unlike any second, and another one for each moment.</summary>
    public static PointInTime Before(uint moment, uint run) => new(Befores - moment, new Moment(0, moment - 1, 0, run));

    /// <summary>
    /// False when the history does not reach back to the time. At the second when a moment got a name, it is that moment.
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
