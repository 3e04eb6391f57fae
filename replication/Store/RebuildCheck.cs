using System.Runtime.InteropServices;
using Gateway.Replication.Checksums;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;

namespace Gateway.Replication.Store;

/// <summary>Finds out what a rebuild of the rows would meet, without building them: it only adds up their hashes.</summary>
/// <remarks>
/// A change replaces the hash of a row by another. So a replay needs only the last hash of each row that the journal changes, and takes the
/// first one from the checkpoint. If those rows are too many for the memory, they are taken in parts, with a pass for each.
/// </remarks>
/// <param name="keysMax">The most rows that are in memory, with about 60 bytes each.</param>
internal sealed class RebuildCheck(IRebuildSource source, int keysMax = 1 << 21)
{
    /// <summary>What the rows of a checkpoint add up to. Null if a rebuild could not read it.</summary>
    public async Task<RowSum?> AddUpAsync(Checkpoint checkpoint, CancellationToken cancellation)
    {
        RowSum sum = default;
        return await checkpoint.ReadRowsAsync(source.ReadRowsAsync, rows => sum += RowSum.Of(new RowBatchReader(rows.Span)), cancellation)
            ? sum
            : null;
    }

    /// <summary>Replays the journal. Null if something cannot be read.</summary>
    /// <param name="start">A checkpoint that adds up; null to begin with the first entry.</param>
    /// <returns>The sum behind the last entry, and the last entry for which the journal records a wrong one, or 0.</returns>
    public async Task<(RowSum End, ulong WrongHashAt)?> ReplayAsync(Checkpoint? start, CancellationToken cancellation)
    {
        for (var parts = 1u; ; parts *= 4)
        {
            var replay = new Replay(start?.Position.Index ?? 0, parts, keysMax);
            for (var part = 0u; part < parts && !replay.IsOverfull; part++)
            {
                replay.Begin(part);
                if (!await source.ReadJournalAsync(replay.After, replay.NoteEntry, cancellation)) return null;
                if (start is null || replay.IsOverfull) continue;
                if (!await start.WithoutOldValues().ReadRowsAsync(source.ReadRowsAsync, replay.NoteRows, cancellation)) return null;
            }

            if (!replay.IsOverfull) return replay.Finish(start?.Sum ?? default);
        }
    }

    private sealed class Replay(ulong after, uint parts, int keysMax)
    {
        /// <summary>By 96 bits of hash of its key: the last sum of a row, and the entry that changed it first.</summary>
        private readonly Dictionary<(ulong, uint), (RowSum Last, int FirstEntry)> _rows = [];

        /// <summary>What each entry adds to the sum.</summary>
        private readonly List<RowSum> _steps = [];

        private readonly Dictionary<ulong, RowSum> _recorded = [];
        private uint _part;

        public ulong After => after;

        public bool IsOverfull { get; private set; }

        public void Begin(uint part)
        {
            _part = part;
            _rows.Clear();
        }

        public void NoteEntry(JournalEntry entry)
        {
            var at = (int)(entry.Index - after - 1);
            if (at == _steps.Count) _steps.Add(default);
            if (entry.Type == JournalEntryType.StateHash && StateHashRecord.Read(entry.Payload.Span) is var hash)
                _recorded[hash.Index] = hash.Sum;
            if (entry.Type != JournalEntryType.Transaction) return;

            for (var changes = TransactionRecord.ReadRows(entry.Payload.Span); !IsOverfull && changes.MoveNext();)
            {
                var id = IdOf(changes.Key);
                if (changes.Change == RowChange.OldValue || id.Crc % parts != _part) continue;

                ref var row = ref CollectionsMarshal.GetValueRefOrAddDefault(_rows, id, out var isKnown);
                var sum = changes.Change == RowChange.Put ? RowSum.Of(changes.Key, changes.Value) : default;
                _steps[at] += sum - row.Last;
                row = (sum, isKnown ? row.FirstEntry : at);
                IsOverfull = _rows.Count > keysMax;
            }
        }

        public void NoteRows(ReadOnlyMemory<byte> batch)
        {
            for (var rows = new RowBatchReader(batch.Span); rows.MoveNext();)
            {
                if (_rows.TryGetValue(IdOf(rows.Key), out var row)) _steps[row.FirstEntry] -= RowSum.Of(rows.Key, rows.Value);
            }
        }

        public (RowSum End, ulong WrongHashAt) Finish(RowSum sum)
        {
            var (index, wrongAt) = (after, 0UL);
            foreach (var step in _steps)
            {
                sum += step;
                if (_recorded.TryGetValue(++index, out var recorded) && recorded != sum) wrongAt = index;
            }

            return (sum, wrongAt);
        }

        private static (ulong Hash, uint Crc) IdOf(ReadOnlySpan<byte> key) => (RowHash.OfKey(key), Crc32C.Compute(key));
    }
}
