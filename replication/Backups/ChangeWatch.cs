using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Store;

namespace Gateway.Replication.Backups;

/// <summary>
/// Tells changes that a user would miss from the store's own work. The journal of an idle volume grows too, by scrub and by the expiry of
/// its history, and must not cause a request each minute.
/// </summary>
internal sealed class ChangeWatch(IBackupSource source)
{
    private Goal? _seen;

    /// <summary>The backup has this state.</summary>
    public void NoteSent(Goal goal) => _seen = goal;

    /// <summary>True also if it is unknown.</summary>
    public async Task<bool> HasChangedAsync(Goal goal, CancellationToken cancellation)
    {
        if (_seen is null || _seen.WindowSeconds != goal.WindowSeconds) return true;
        var index = _seen.Position.Index;
        await foreach (var entry in source.ReadJournalAsync(index, goal.Position.Index, cancellation))
        {
            if (Matters(entry)) return true;
            index = entry.Index;
        }

        if (index != goal.Position.Index) return true;
        _seen = goal;
        return false;
    }

    private static bool Matters(JournalEntry entry)
    {
        if (entry.Type != JournalEntryType.Transaction) return false;
        for (var rows = TransactionRecord.ReadRows(entry.Payload.Span); rows.MoveNext();)
        {
            var key = rows.Key;
            if (!StoreKeys.Contains(key) || key.StartsWith(StoreKeys.Records) || key.StartsWith(StoreKeys.Snapshot)
                || key.StartsWith(StoreKeys.SnapshotSchedule))
            {
                return true;
            }
        }

        return false;
    }
}
