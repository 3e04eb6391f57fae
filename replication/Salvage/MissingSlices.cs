using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Salvage;

/// <summary>
/// Finds the file content that a journal refers to, and that some copies do not have. A slice needs only a majority of the nodes, so even
/// a healthy one can lack some. Keeps only the missing slices in memory.
/// </summary>
public sealed class MissingSlices
{
    private readonly List<Predicate<SliceId>> _inventories = [];
    private readonly Dictionary<SliceId, int> _missing = [];
    private readonly HashSet<SliceId> _spilled = [];

    /// <summary>Returns the missing bytes; null if the rows cannot be rebuilt from these copies at all.</summary>
    /// <param name="scan">Of the best log among the copies.</param>
    public static async Task<long?> CountBytesAsync(JournalScan scan, IReadOnlyList<ISurveyedCopy> copies, CancellationToken cancellation)
    {
        if (scan.IsDamaged) return null;

        var found = new MissingSlices();
        foreach (var copy in copies)
        {
            if (await copy.ListSlicesAsync(cancellation) is { } has) found._inventories.Add(has);
        }

        var start = scan.Copy.Head.BaseIndex == 0 ? 0 : await found.LoadCheckpointAsync(scan, copies, cancellation);
        if (start is null) return null;

        await JournalScan.ReadAsync(scan.Copy, start.Value, found.Note, cancellation);
        return found._missing.Where(slice => !found._spilled.Contains(slice.Key)).Sum(slice => (long)slice.Value);
    }

    // Returns its position.
    private async Task<ulong?> LoadCheckpointAsync(JournalScan scan, IReadOnlyList<ISurveyedCopy> copies, CancellationToken cancellation)
    {
        foreach (var checkpoint in scan.Checkpoints)
        {
            _missing.Clear();
            _spilled.Clear();
            if (await TryLoadAsync(checkpoint, copies, cancellation)) return checkpoint.Position.Index;
        }

        return null;
    }

    private async Task<bool> TryLoadAsync(CheckpointManifest checkpoint, IReadOnlyList<ISurveyedCopy> copies, CancellationToken stop)
    {
        foreach (var slice in checkpoint.Slices)
        {
            stop.ThrowIfCancellationRequested();
            if (await JournalScan.ReadRowsAsync(slice, copies, stop) is not { } rows) return false;

            Note(new RowBatchReader(rows.Span));
        }

        // A gateway cannot load the checkpoint without its old values.
        foreach (var slice in checkpoint.OpenRun?.Slices ?? [])
        {
            if (await JournalScan.ReadRowsAsync(slice, copies, stop) is null) return false;
        }

        return true;
    }

    private void Note(ulong index, JournalEntry? entry)
    {
        if (entry is null) throw new IOException($"journal entry {index} can no longer be read");
        if (entry.Type == JournalEntryType.Transaction) Note(TransactionRecord.ReadRows(entry.Payload.Span));
    }

    private void Note(RowBatchReader rows)
    {
        while (rows.MoveNext())
        {
            if (rows.Change == RowChange.OldValue) continue;

            if (SystemRows.TryReadLiveSliceKey(rows.Key, out var id)) NoteLive(id, rows.Key, rows.Value);
            else if (!SpilledRows.TryReadKey(rows.Key, out id, out _)) continue;
            else if (rows.Change == RowChange.Put) _spilled.Add(id);
            else _spilled.Remove(id);
        }
    }

    // A longer value means that only the history needs the slice, and an empty one that the row is deleted.
    private void NoteLive(SliceId id, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var isMissing = value.Length == SystemRows.LiveSliceBytes && !_inventories.Exists(has => has(id));
        if (isMissing && SystemRows.TryReadLiveSlice(key, value, out var slice)) _missing[id] = slice.Length;
        else _missing.Remove(id);
    }
}
