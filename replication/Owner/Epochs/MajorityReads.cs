using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Store.History;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Epochs;

/// <summary>
/// A store that does not rely on the owner lease. After a read, and after a mutation that changed nothing, it appends a journal
/// entry to confirm what was read. A majority of the nodes accepts this entry only if the owner has no successor, whatever the
/// clock of this machine says.
/// </summary>
/// <remarks>Confirmations that wait at the same time share one entry, which the sequencer writes.</remarks>
/// <param name="isOn">While it returns false, calls are passed on as they are.</param>
/// <param name="roundTrips">Gets these calls instead of the store; null for a machine that cannot be paused.</param>
internal sealed class MajorityReads(IVolumeStore store, Func<bool> isOn, RoundTripReads? roundTrips = null) : IVolumeStore
{
    public ulong Epoch => store.Epoch;

    public ulong WriteVerifier => store.WriteVerifier;

    public StoreSpace Space => store.Space;

    public IReadOnlyList<ContentClass> Classes => store.Classes;

    // Mutations of the replication layer always change something. They are passed on as they are, because the store recognises them by
    // their type.
    public ValueTask<StoreOutcome> ExecuteAsync(Mutation mutation, CancellationToken cancellation = default) =>
        mutation is SystemMutation ? store.ExecuteAsync(mutation, cancellation)
        : isOn() ? ExecuteWatchedAsync(mutation, cancellation)
        : roundTrips?.ExecuteAsync(mutation, cancellation) ?? store.ExecuteAsync(mutation, cancellation);

    public IRowView OpenSnapshot() => store.OpenSnapshot();

    public StoreOutcome OpenHistory(in Moment moment, out IRowView? rows) => store.OpenHistory(moment, out rows);

    public ValueTask<StoreOutcome> ConfirmReadAsync(CancellationToken cancellation = default) =>
        isOn() ? store.ExecuteAsync(new ReadMark(), cancellation)
        : roundTrips?.ConfirmReadAsync(cancellation) ?? store.ConfirmReadAsync(cancellation);

    public ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source = null, byte contentClass = 0, CancellationToken cancellation = default) =>
        store.WriteSliceAsync(data, source, contentClass, cancellation);

    public bool TryReadAhead(SliceRef slice) => store.TryReadAhead(slice);

    public ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default) =>
        store.ReadSliceAsync(slice, offset, destination, cancellation);

    private async ValueTask<StoreOutcome> ExecuteWatchedAsync(Mutation mutation, CancellationToken cancellation)
    {
        var watched = new WatchedMutation(mutation);
        var outcome = await store.ExecuteAsync(watched, cancellation);
        return outcome == StoreOutcome.Ok && !watched.HasChanged ? await ConfirmReadAsync(cancellation) : outcome;
    }

    /// <summary>Writes a row that is never read, so that there is something to commit.</summary>
    private sealed class ReadMark : SystemMutation
    {
        private static ReadOnlySpan<byte> Key => StoreKeys.ReadConfirmation;

        public override void Execute(MutationContext context) => context.Put(Key, default);
    }

    private sealed class WatchedMutation(Mutation mutation) : Mutation
    {
        public bool HasChanged { get; private set; }

        public override bool FreesSpace => mutation.FreesSpace;

        public override bool NeedsSpace => mutation.NeedsSpace;

        public override void Execute(MutationContext context)
        {
            var watch = new ChangeWatch(context);
            mutation.Execute(watch);
            HasChanged = watch.HasChanged;
        }
    }

    private sealed class ChangeWatch(MutationContext context) : ForwardingContext(context)
    {
        public bool HasChanged { get; private set; }

        public override void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            HasChanged = true;
            base.Put(key, value);
        }

        public override void Delete(ReadOnlySpan<byte> key)
        {
            HasChanged = true;
            base.Delete(key);
        }

        public override void Reference(SliceRef slice)
        {
            HasChanged = true;
            base.Reference(slice);
        }

        public override void Discard(SliceRef slice, RetentionClass retention = default)
        {
            HasChanged = true;
            base.Discard(slice, retention);
        }
    }
}
