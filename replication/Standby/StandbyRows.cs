using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Standby;

/// <summary>
/// The rows of a standby. Applies committed entries in order, and checks that each one follows the entry before it.
/// </summary>
/// <remarks>One thread at a time. Every call publishes all changes that it has staged.</remarks>
internal sealed class StandbyRows(IRowStore rows, int stateHashEvery)
{
    private RowReplay _replay = new(rows, stateHashEvery);

    public AppliedPosition Applied => rows.Applied;

    /// <summary>The last applied entry if it is a Handover; else null.</summary>
    public JournalEntry? Handover { get; private set; }

    /// <summary>Applies the entries that follow the rows, and skips those that are already applied.</summary>
    /// <exception cref="InvariantException">
    /// The rows do not match the journal. They have been cleared and must be built again.
    /// </exception>
    public void Apply(ReadOnlySpan<JournalEntry> entries, ulong hashesAcceptedThrough = 0)
    {
        _replay.AcceptedThrough = hashesAcceptedThrough;
        foreach (var entry in entries)
        {
            if (entry.Index <= rows.Applied.Index) continue;
            if (entry.Index != rows.Applied.Index + 1) break;
            CheckFollows(entry);
            _replay.Stage(entry);
            Handover = entry.Type == JournalEntryType.Handover ? entry : null;
        }

        _replay.Publish();
    }

    /// <summary>Must be called when the rows were replaced, to forget the state of the old ones.</summary>
    public void Replaced()
    {
        _replay = new RowReplay(rows, stateHashEvery);
        Handover = null;
    }

    // Entries with equal index, epoch and chain have equal histories. If the entry does not follow, the rows have another
    // history.
    private void CheckFollows(JournalEntry entry)
    {
        var applied = rows.Applied;
        if (JournalChain.Follows(applied.Chain, entry) && entry.Epoch >= applied.Epoch) return;

        rows.DropRuns();
        rows.Clear();
        Replaced();
        Invariant.Fail($"Entry {entry.Id} does not follow the applied entry {applied.Index} of epoch {applied.Epoch}.");
    }
}
