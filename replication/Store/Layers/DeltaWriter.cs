using System.Buffers.Binary;
using Gateway.Replication.Journal;
using Gateway.Replication.Rows;
using Gateway.Replication.Rows.Buffers;

namespace Gateway.Replication.Store.Layers;

/// <summary>
/// Writes the rows that have changed since a checkpoint. The journal gives their keys, and a checksum of each last value. The values come
/// from a snapshot, so content that was in the rows only for a moment is neither sorted nor written.
/// </summary>
/// <param name="sortBytes">The memory for sorting keys. If there are more, the sorted parts wait on the nodes.</param>
internal sealed class DeltaWriter(LayerWriter writer, IRowSnapshot rows, long sortBytes, CancellationToken cancellation)
{
    /// <summary>The merge holds one slice of each part.</summary>
    private const int PartSliceBytes = 256 << 10;
    private const int BatchBytes = 256 << 10;

    private readonly List<IEnumerable<Task<ReadOnlyMemory<byte>?>>> _parts = [];

    /// <summary>Null if an entry is missing, a slice cannot be written, or a row differs from the journal.</summary>
    public async Task<CheckpointLayer?> WriteAsync(AppliedPosition since, DeltaSource source)
    {
        var (keys, chain) = (new ChangedKeys(), since.Chain);
        await foreach (var entry in source.ReadJournal(since.Index, rows.Position.Index, cancellation))
        {
            if (!JournalChain.Follows(chain, entry)) return null;
            chain = entry.Chain;
            if (entry.Type == JournalEntryType.Transaction) keys.Add(TransactionRecord.ReadRows(entry.Payload.Span));
            if (keys.Bytes < sortBytes) continue;

            if (await writer.WriteAsync(keys.Take().ToAsyncEnumerable(), PartSliceBytes) is not { } part) return null;
            _parts.Add(writer.Read(part));
            keys = new ChangedKeys();
        }

        if (chain != rows.Position.Chain) return null;
        _parts.Add(keys.Take().Select(Task.FromResult));
        return await writer.WriteAsync(LayerMerge.ReadAsync(_parts, keepsDeletions: true, cancellation).SelectMany(AddValues));
    }

    private IEnumerable<ReadOnlyMemory<byte>?> AddValues(ReadOnlyMemory<byte>? sorted)
    {
        var (keys, batch, isIntact) = (new RowBatchCursor { Rest = sorted.GetValueOrDefault() }, new RowBatchWriter(), sorted.HasValue);
        while (isIntact && keys.MoveNext() && (isIntact = TryAdd(keys.Key.Span, keys.Value.Span, batch)))
        {
            if (batch.Bytes < BatchBytes && !keys.Rest.IsEmpty) continue;
            yield return batch.WrittenMemory;
            batch.Clear();
        }

        if (!isIntact) yield return null;
    }

    private bool TryAdd(ReadOnlySpan<byte> key, ReadOnlySpan<byte> checksum, RowBatchWriter batch)
    {
        var exists = rows.TryGet(key, out var value);
        if (exists) batch.PutRead(key, value);
        else batch.Delete(key);
        return checksum.IsEmpty ? !exists : exists && BinaryPrimitives.ReadUInt32LittleEndian(checksum) == LmdbValue.CrcOf(key, value);
    }

    /// <summary>Keys with the checksum of their last value, which is empty for a deleted row.</summary>
    private sealed class ChangedKeys
    {
        private readonly BufferMemory _memory = new();
        private readonly BufferTrees _trees;
        private int _root;

        public ChangedKeys() => _trees = new BufferTrees(_memory);

        public long Bytes => _memory.Bytes;

        public void Add(RowBatchReader changes)
        {
            Span<byte> checksum = stackalloc byte[sizeof(uint)];
            while (changes.MoveNext())
            {
                if (changes.Change == RowChange.OldValue) continue;
                BinaryPrimitives.WriteUInt32LittleEndian(checksum, LmdbValue.CrcOf(changes.Key, changes.Value));
                _root = _trees.Put(_root, changes.Key, changes.Change == RowChange.Put ? checksum : default);
            }
        }

        /// <summary>Returns them as row batches, once.</summary>
        public IEnumerable<ReadOnlyMemory<byte>?> Take()
        {
            var batch = new RowBatchWriter();
            foreach (var node in _trees.List(_root))
            {
                batch.PutRead(_trees.KeyOf(node), _trees.ValueOf(node));
                if (batch.Bytes < BatchBytes) continue;
                yield return batch.WrittenMemory;
                batch.Clear();
            }

            _memory.Free();
            yield return batch.WrittenMemory;
        }
    }
}
