using Gateway.Replication.Slices;

namespace Gateway.Replication.Store.Layers;

/// <summary>Reads the slices of checkpoints, one at a time, and remembers why the last one could not be read.</summary>
internal sealed class LayerReader(ISliceSource slices)
{
    public StoreOutcome Outcome { get; private set; } = StoreOutcome.Ok;

    /// <inheritdoc cref="BatchReader"/>
    public async Task<ReadOnlyMemory<byte>?> ReadAsync(SliceRef slice, CancellationToken cancellation)
    {
        (Outcome, var batch) = await CheckpointSlice.ReadAsync(slice, slices, cancellation);
        if (Outcome != StoreOutcome.Ok) return null;
        return batch;
    }
}
