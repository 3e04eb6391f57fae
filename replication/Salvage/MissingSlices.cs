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
    private readonly SliceHolders _holders;
    private readonly Dictionary<SliceId, int> _missing = [];
    private readonly HashSet<SliceId> _spilled = [];

    /// <summary>A tray may move after its slices were written, so the trays are read in a pass of their own.</summary>
    private bool _readsTrays;

    private MissingSlices(SliceHolders holders) => _holders = holders;

    /// <summary>The file content that cannot be read from the copies.</summary>
    public long Bytes => _missing.Where(slice => !_spilled.Contains(slice.Key)).Sum(slice => (long)slice.Value);

    /// <summary>The rows are those of a spread volume.</summary>
    public bool HasTrays => _holders.HasTrays;

    /// <summary>Returns null if the rows cannot be rebuilt from these copies at all.</summary>
    /// <param name="scan">Of the best log among the copies.</param>
    /// <param name="storage">The copies of further nodes of a spread volume.</param>
    public static async Task<MissingSlices?> FindAsync(
        JournalScan scan, IReadOnlyList<ISurveyedCopy> copies, IEnumerable<ISurveyedCopy> storage, CancellationToken cancellation)
    {
        if (scan.IsDamaged) return null;

        var found = new MissingSlices(await SliceHolders.ListAsync(copies, storage, cancellation));
        foreach (var readsTrays in (bool[])[true, false])
        {
            found._readsTrays = readsTrays;
            var start = scan.Copy.Head.BaseIndex == 0 ? 0 : await found.LoadCheckpointAsync(scan, copies, cancellation);
            if (start is null) return null;

            await JournalScan.ReadAsync(scan.Copy, start.Value, found.Note, cancellation);
        }

        return found;
    }

    // Returns its position.
    private async Task<ulong?> LoadCheckpointAsync(JournalScan scan, IReadOnlyList<ISurveyedCopy> copies, CancellationToken cancellation)
    {
        foreach (var checkpoint in scan.Checkpoints)
        {
            _missing.Clear();
            _spilled.Clear();
            if (_readsTrays) _holders.ForgetTrays();
            if (await checkpoint.ReadRowsAsync(JournalScan.ReaderOf(copies), rows => Note(new RowBatchReader(rows.Span)), cancellation))
                return checkpoint.Position.Index;
        }

        return null;
    }

    private void Note(ulong index, JournalEntry? entry)
    {
        if (entry is null) throw new IOException($"journal entry {index} can no longer be read");
        if (entry.Type == JournalEntryType.Transaction) Note(TransactionRecord.ReadRows(entry.Payload.Span));
    }

    private void Note(RowBatchReader rows)
    {
        if (_readsTrays) _holders.Note(rows);
        else NoteSlices(rows);
    }

    private void NoteSlices(RowBatchReader rows)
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
        var isMissing = value.Length == SystemRows.LiveSliceBytes && !_holders.Have(id);
        if (isMissing && SystemRows.TryReadLiveSlice(key, value, out var slice)) _missing[id] = slice.Length;
        else _missing.Remove(id);
    }
}
