using Gateway.Replication.Rows;
using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.Layers;

/// <summary>Writes the slices of a checkpoint in order, and stops at the first failure.</summary>
internal sealed class LayerWriter(ISliceStorage slices, CancellationToken cancellation)
{
    private readonly LayerReader _reader = new(slices);

    /// <summary>The first failure, of a write or of a read.</summary>
    public StoreOutcome Outcome { get; private set; } = StoreOutcome.Ok;

    /// <summary>A layer could not be read, because its nodes did not answer.</summary>
    public bool MissesLayer => _reader.Outcome == StoreOutcome.Unavailable;

    public List<SliceRef> Written { get; } = [];

    /// <summary>What the last layer adds up to, if it has no deletions.</summary>
    public RowSum Sum { get; private set; }

    /// <inheritdoc cref="CheckpointLayer.ReadBatches"/>
    public IEnumerable<Task<ReadOnlyMemory<byte>?>> Read(CheckpointLayer layer) => layer.ReadBatches(_reader.ReadAsync, cancellation);

    public Task<CheckpointLayer?> WriteAsync(IRowCursor rows) =>
        WriteAsync(rows.ReadBatches().Select(batch => (ReadOnlyMemory<byte>?)batch).ToAsyncEnumerable());

    /// <summary>Null after a failure.</summary>
    /// <param name="batches">Sorted changes. Null stands for some that cannot be read.</param>
    public async Task<CheckpointLayer?> WriteAsync(IAsyncEnumerable<ReadOnlyMemory<byte>?> batches, int sliceBytes = SliceLimits.BytesMax)
    {
        var (slice, first, changes) = (new CheckpointSlice(sliceBytes), Written.Count, new RowBatchCursor());
        Sum = default;
        await foreach (var batch in batches)
        {
            if (batch is null) Outcome = _reader.Outcome == StoreOutcome.Ok ? StoreOutcome.Damaged : _reader.Outcome;
            if (Outcome != StoreOutcome.Ok) return null;
            for (changes.Rest = batch!.Value; changes.MoveNext();)
            {
                while (!slice.TryAdd(changes.Key.Span, changes.Value.Span, changes.Change))
                {
                    if (!await TrySendAsync(slice)) return null;
                }
            }
        }

        return slice.IsEmpty || await TrySendAsync(slice) ? new CheckpointLayer(Written[first..], Sum.Count) : null;
    }

    /// <summary>Frees what was written, except for these slices.</summary>
    public void Keep(IEnumerable<SliceRef> needed)
    {
        var needless = Written.Except(needed).ToHashSet();
        Written.RemoveAll(needless.Contains);
        if (needless.Count > 0) slices.Discard([.. needless.Select(slice => slice.Id)]);
    }

    private async Task<bool> TrySendAsync(CheckpointSlice slice)
    {
        var bytes = slice.Finish();
        Sum += slice.Sum();
        (Outcome, var stored) = await slices.WriteCheckpointSliceAsync(bytes, cancellation);
        if (Outcome != StoreOutcome.Ok) return false;
        Written.Add(stored);
        slice.Clear();
        return true;
    }
}
