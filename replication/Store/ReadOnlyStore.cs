using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Store;

/// <summary>Other rows over the slices of a volume. They can be read like the present ones, and not be changed.</summary>
public abstract class ReadOnlyStore(IVolumeStore present) : IVolumeStore
{
    public ulong Epoch => present.Epoch;

    public ulong WriteVerifier => present.WriteVerifier;

    public StoreSpace Space => present.Space;

    public StoreSpace ShownSpace => present.ShownSpace;

    /// <summary>
    /// True if some rows could not be read because old values are still being loaded. No read is confirmed from then on: another object is
    /// needed later.
    /// </summary>
    public bool IsIncomplete { get; protected set; }

    protected IVolumeStore Present => present;

    public ValueTask<StoreOutcome> ExecuteAsync(Mutation mutation, CancellationToken cancellation = default) =>
        ValueTask.FromResult(StoreOutcome.ReadOnly);

    public abstract IRowView OpenSnapshot();

    public StoreSpace SpaceShownTo(Author author) => present.SpaceShownTo(author);

    public StoreOutcome OpenHistory(in Moment moment, out IRowView? rows) => present.OpenHistory(moment, out rows);

    public ValueTask<StoreOutcome> ConfirmReadAsync(CancellationToken cancellation = default) =>
        IsIncomplete ? ValueTask.FromResult(StoreOutcome.Unavailable) : present.ConfirmReadAsync(cancellation);

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source = null, byte contentClass = 0, CancellationToken cancellation = default) =>
        ValueTask.FromResult(new SliceWriteResult(StoreOutcome.ReadOnly, default));

    public bool TryReadAhead(SliceRef slice) => present.TryReadAhead(slice);

    public virtual ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default) =>
        present.ReadSliceAsync(slice, offset, destination, cancellation);
}
