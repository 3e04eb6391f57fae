namespace Gateway.Simulation.History;

/// <summary>
/// Deliberately wrong rules of the history. Each is a mistake that looks harmless, and the simulation must find it. H1 to H8 are the
/// invariants in <see cref="SimulatedHistory"/>.
/// </summary>
public enum WrongRule
{
    None,

    /// <summary>H1: the last old value of a row in a moment counts, not the first one.</summary>
    OldValueOverwritten,

    /// <summary>H1: the clock is read once for each batch of changes, not for each change.</summary>
    SecondOfBatch,

    /// <summary>H2: a slice is freed when its last reference goes, although the history needs it.</summary>
    FreedAtDeath,

    /// <summary>H2: what is older than the window is freed, although a moment with a name needs it.</summary>
    NamesIgnored,

    /// <summary>H2: bytes that moved to a slice are given to moments that got names before, which do not know the slice.</summary>
    GivenAcrossNames,

    /// <summary>H2: a change of the members copies only the slices that the present refers to.</summary>
    HistoryNotCopied,

    /// <summary>H2: the journal gives up slices that the present does not refer to any more, although too few nodes have them.</summary>
    HistoryNotSpilled,

    /// <summary>H3: the floor moves, but what is older is not freed.</summary>
    NeverFreed,

    /// <summary>H4: old values count in the set hash of the rows.</summary>
    OldValuesHashed,

    /// <summary>H4: a deleted row stays as an empty one while there is a history.</summary>
    EmptyRowsLeft,

    /// <summary>H5: a checkpoint lacks the run that was being written.</summary>
    OpenRunLeftOut,

    /// <summary>H5: a checkpoint lacks the runs that have become full since the one before.</summary>
    FullRunsLeftOut,

    /// <summary>H5: behind the floor, the nodes lose also the old values that moments with names need.</summary>
    ThinnedForNames,

    /// <summary>H6: slices are freed, and then the floor is committed.</summary>
    FreedBeforeFloor,

    /// <summary>H6: a longer window moves the floor back.</summary>
    FloorMovedBack,

    /// <summary>H7: rows and old values are durable in two steps, the rows first.</summary>
    RowsBeforeOldValues,

    /// <summary>H8: the record clock stands still until the time of day has caught up with it, however long that takes.</summary>
    ClockNeverBack,
}
