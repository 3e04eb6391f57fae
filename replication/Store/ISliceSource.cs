using Gateway.Replication.Slices;

namespace Gateway.Replication.Store;

/// <summary>Where slices can be read: the nodes, the directory of a stopped node, or a backup.</summary>
public interface ISliceSource
{
    /// <summary>See <see cref="IVolumeStore.ReadSliceAsync"/>.</summary>
    ValueTask<StoreOutcome> ReadSliceAsync(SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation);
}
