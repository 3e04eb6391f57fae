using System.Collections.Immutable;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;

namespace Gateway.Simulation.History;

/// <summary>
/// What the rows of the file system are, and full copies of what they were at the end of each second, by an account of its own. Immutable,
/// so that the journal can keep one for each entry: when entries are lost, their changes are lost here too.
/// </summary>
/// <param name="Rows">The present rows.</param>
/// <param name="Seconds">By the time of day. Those that are ahead of a clock that has gone back are not among them.</param>
/// <param name="HasHistory">The history is on.</param>
internal sealed record RecordedHistory(
    ImmutableSortedDictionary<byte[], RecordedRow> Rows, ImmutableSortedDictionary<long, RecordedSecond> Seconds, bool HasHistory)
{
    public static RecordedHistory Empty { get; } = new(
        ImmutableSortedDictionary.Create<byte[], RecordedRow>(KeyOrder.Instance),
        ImmutableSortedDictionary<long, RecordedSecond>.Empty,
        HasHistory: false);

    /// <summary>What the rows were when moments got names.</summary>
    public ImmutableSortedDictionary<string, ImmutableSortedDictionary<byte[], RecordedRow>> Named { get; init; } =
        ImmutableSortedDictionary.Create<string, ImmutableSortedDictionary<byte[], RecordedRow>>(StringComparer.Ordinal);

    private long LastSecond { get; init; }

    /// <summary>The seconds that are ahead of the clock.</summary>
    private ImmutableSortedDictionary<long, RecordedSecond> Displaced { get; init; } = ImmutableSortedDictionary<long, RecordedSecond>.Empty;

    public RecordedHistory Put(byte[] key, RecordedRow row) => this with { Rows = Rows.SetItem(key, row) };

    public RecordedHistory Delete(byte[] key) => this with { Rows = Rows.Remove(key) };

    /// <summary>The history begins, or ends and takes the old values with it.</summary>
    public RecordedHistory Switch(bool isOn) =>
        isOn == HasHistory ? this : this with { HasHistory = isOn, Seconds = Seconds.Clear(), Displaced = Displaced.Clear() };

    /// <summary>
    /// The clock went back, and <paramref name="second"/> is where the last second lies by the new clock. If it came by before, that
    /// moment has been pruned.
    /// </summary>
    /// <param name="former">The account from before the step.</param>
    public RecordedHistory RepeatLastSecond(long second, RecordedHistory former) =>
        former.Seconds.TryGetValue(former.LastSecond, out var last) ? this with { Seconds = Seconds.SetItem(second, last) } : this;

    /// <summary>To be called after each change of rows with a history.</summary>
    /// <param name="second">In which the change was made.</param>
    /// <param name="elapsed">Since the start of the run.</param>
    /// <param name="rows">Show whether the store has taken the displaced seconds back. If it has, it must have all of them.</param>
    public RecordedHistory Record(long second, TimeSpan elapsed, IRowReader rows)
    {
        if (!HasHistory) return this;
        var (known, displaced) = (Seconds, Displaced);
        if (second < LastSecond)
        {
            var later = Seconds.Where(one => one.Key > second).ToList();
            (known, displaced) = (known.RemoveRange(later.Select(one => one.Key)), displaced.SetItems(later));
        }
        else if (displaced.Keys.Any(passed => passed < second && HasMoment(passed)))
        {
            known = known.RemoveRange(known.Keys.Where(one => !HasMoment(one))).SetItems(displaced);
        }

        return this with
        {
            Seconds = known.SetItem(second, new RecordedSecond(Rows, elapsed)),
            Displaced = displaced.RemoveRange(displaced.Keys.Where(passed => passed <= second)),
            LastSecond = second,
        };

        bool HasMoment(long one) => rows.TryGet(Moment.KeyOf(one), out _);
    }
}

/// <summary>A row of the file system.</summary>
/// <param name="Value">Its value.</param>
/// <param name="Content">What the value means: bytes in the row itself, or in a slice.</param>
internal sealed record RecordedRow(byte[] Value, byte[] Content)
{
    /// <summary>Number of the moment in which the row got the value.</summary>
    public long Since { get; init; }
}

/// <summary>What the rows were at the end of a second.</summary>
/// <param name="Rows">All of them.</param>
/// <param name="ChangedAt">When the last change in it was made, since the start of the run.</param>
internal sealed record RecordedSecond(ImmutableSortedDictionary<byte[], RecordedRow> Rows, TimeSpan ChangedAt);
