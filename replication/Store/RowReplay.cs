using Gateway.Replication.Journal;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Store;

/// <summary>
/// Applies committed entries to rows, straight from their payloads, and compares recorded set hashes with its own (I12).
/// One thread at a time.
/// </summary>
internal sealed class RowReplay(IRowStore rows, int stateHashEvery)
{
    /// <summary>Staged payload that makes a transaction of the row engine end early.</summary>
    private const int StagedBytesMax = 4 << 20;

    private const int HashesKept = 16;

    private readonly Queue<StateHashRecord> _hashes = new();
    private int _stagedBytes;

    /// <inheritdoc cref="VolumeStoreOptions.HashesAcceptedThrough"/>
    public ulong AcceptedThrough { get; set; }

    /// <summary>The first entry whose recorded hash was wrong and accepted; null if there was none.</summary>
    public ulong? FirstAccepted { get; private set; }

    /// <summary>Stages the entry that follows the applied one.</summary>
    /// <returns>The set hash behind it, where one is due to be recorded.</returns>
    /// <exception cref="InvariantException">
    /// The journal records a different hash than these rows had: they are cleared, to be rebuilt.
    /// </exception>
    public StateHashRecord? Stage(JournalEntry entry)
    {
        Invariant.Holds(
            entry.Index == rows.Applied.Index + 1,
            $"Entry {entry.Index} follows the applied entry {rows.Applied.Index}.");
        var changes = entry.Type == JournalEntryType.Transaction
            ? TransactionRecord.ReadRows(entry.Payload.Span)
            : new RowBatchReader(default);
        rows.Stage(changes, new AppliedPosition(entry.Index, entry.Epoch, entry.Chain));
        if (entry.Type == JournalEntryType.StateHash) Compare(StateHashRecord.Read(entry.Payload.Span));
        // The next checkpoint trims the journal up to this one.
        if (entry.Type == JournalEntryType.Checkpoint) _ = rows.FlushAsync();

        StateHashRecord? due = entry.Index % (ulong)stateHashEvery == 0 ? Remember(entry.Index) : null;

        _stagedBytes += entry.Payload.Length;
        if (_stagedBytes >= StagedBytesMax) Publish();
        return due;
    }

    public void Publish()
    {
        rows.Publish();
        _stagedBytes = 0;
    }

    private StateHashRecord Remember(ulong index)
    {
        var hash = new StateHashRecord(index, rows.Count, rows.SetHash);
        if (_hashes.Count == HashesKept) _hashes.Dequeue();
        _hashes.Enqueue(hash);
        return hash;
    }

    private void Compare(StateHashRecord recorded)
    {
        foreach (var own in _hashes)
        {
            if (own.Index != recorded.Index || own == recorded) continue;
            if (own.Index <= AcceptedThrough)
            {
                FirstAccepted ??= own.Index;
                continue;
            }

            // The journal is authoritative: these rows are wrong, and are rebuilt from it. They are set aside with all that was staged.
            rows.Publish();
            rows.DropRuns();
            rows.Clear();
            Invariant.Fail(
                $"At entry {own.Index} there are {own.Sum}, and the journal recorded {recorded.Sum}. "
                + "If this persists, see nasgate recover.");
        }
    }
}
