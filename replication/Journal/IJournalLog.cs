namespace Gateway.Replication.Journal;

/// <summary>The durable log of one volume on one node. Synchronous. Only the node's journal thread may use it.</summary>
/// <remarks>
/// Reads see the changes of <see cref="Append"/> and <see cref="TruncateFrom"/> at once, but these are durable only after
/// <see cref="Flush"/>. A failed write or flush throws <see cref="Disks.DiskException"/>, and so does every later call. Two
/// implementations: segment files (for the daemon, and for the simulator with simulated disks) and lists in memory (for tests).
/// </remarks>
public interface IJournalLog : IDisposable
{
    /// <summary>The position before the first entry of the log. The entries up to it were trimmed or replaced by a base.</summary>
    LogBase Base { get; }

    /// <summary>Index of the last entry, <c>Base.Index</c> when there is none.</summary>
    ulong LastIndex { get; }

    /// <summary>Epoch of the last entry, <c>Base.Epoch</c> when there is none.</summary>
    ulong LastEpoch { get; }

    /// <summary>Entries whose data is damaged but whose index and epoch are known, in ascending order. Empty on a sound disk.</summary>
    IReadOnlyList<EntryId> Damaged { get; }

    /// <summary>True when recovery found damage that is not a torn end. The node must then enter limbo (quorum-protocol.md §9.2).</summary>
    bool RecoveredWithDamage { get; }

    /// <summary>
    /// Epoch and chain at an index from Base.Index to LastIndex. False for others, and when damage has made them unknown.
    /// </summary>
    bool TryGetPosition(ulong index, out ulong epoch, out ulong chain);

    /// <summary>Reads one entry and verifies its checksums.</summary>
    EntryRead Read(ulong index);

    /// <summary>Appends entries that follow the last one without a gap, or replaces damaged ones in place.</summary>
    void Append(ReadOnlySpan<JournalEntry> entries);

    /// <summary>Drops the entry at the index and all after it.</summary>
    void TruncateFrom(ulong index);

    /// <summary>
    /// Makes everything durable, with one fdatasync. Returns the written bytes; 0 for none.
    /// </summary>
    long Flush();

    /// <summary>Allows segments that end at or before the index to be deleted.</summary>
    void Trim(ulong index);

    /// <summary>Drops everything and begins the log after the base.</summary>
    void InstallBase(LogBase newBase);
}

public readonly record struct LogBase(ulong Index, ulong Epoch, ulong Chain);

/// <summary>What a node knows about an index. Absent, damaged and trimmed are different testimonies and never mixed up.</summary>
public enum EntryPresence : byte
{
    Present = 1,
    Absent = 2,
    Damaged = 3,
    Trimmed = 4,
}

public readonly record struct EntryRead(EntryPresence Presence, JournalEntry? Entry);
