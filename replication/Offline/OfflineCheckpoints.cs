using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Offline;

/// <summary>The checkpoints that the journal of a stopped node names.</summary>
/// <param name="warnings">Receives a line for each one that is not intact.</param>
internal sealed class OfflineCheckpoints(OfflineJournal journal, OfflineSlices slices, List<string> warnings)
{
    public const string MayDiffer = "A gateway had damaged rows, so a name, an attribute or a small file may differ from what was written.";

    /// <summary>Fills the rows from the newest intact one, or else from the newest whose only fault is its hash.</summary>
    public async Task<bool> TryLoadAsync(IRowStore rows, CancellationToken cancellation)
    {
        Checkpoint? wrong = null;
        for (var index = journal.LastIndex; index > journal.BaseIndex; index--)
        {
            cancellation.ThrowIfCancellationRequested();
            if (journal.Read(index) is not { Type: JournalEntryType.Checkpoint } entry) continue;

            var manifest = Checkpoint.Read(entry.Payload.Span)?.WithoutOldValues();
            var (outcome, hasWrongHash) = manifest is null
                ? (StoreOutcome.Damaged, false)
                : await manifest.RestoreAsync(slices, rows, acceptsWrongHash: false, cancellation);
            if (outcome == StoreOutcome.Ok) return true;
            if (hasWrongHash) wrong ??= manifest;

            warnings.Add(hasWrongHash
                ? $"The checkpoint of journal entry {index} does not match its hash."
                : $"The checkpoint of journal entry {index} is missing or damaged on this node, and is skipped.");
        }

        // A journal that was never trimmed has all that was written.
        if (wrong is null || journal.BaseIndex == 0) return false;
        warnings.Add($"No checkpoint is intact, so the newest one whose only fault is its hash is used. {MayDiffer}");
        return (await wrong.RestoreAsync(slices, rows, acceptsWrongHash: true, cancellation)).Outcome == StoreOutcome.Ok;
    }
}
