using System.Threading.Channels;
using Gateway.Replication.Rows;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Slices whose bytes are stored in the journal, as rows, because fewer than W data nodes answered when they were written
/// (ADR 18). <see cref="Upkeep.SpillDrain"/> deletes the rows later.
/// </summary>
/// <remarks>
/// Any thread. The bytes of a slice are copied once, and the copy is kept until the journal has them. So the copies need at most
/// as much memory as slices that are not durable yet (<see cref="ReplicationOptions.SliceWriteBytesMax"/>).
/// </remarks>
internal sealed class SpilledSlices(IRowStore rows)
{
    private readonly Channel<bool> _changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private long _slices;
    private long _bytes;

    /// <summary>The store that changes the rows. Must be set before the first slice is written.</summary>
    public IVolumeStore? Store { get; set; }

    /// <summary>Approximate number of spilled slices. The drain counts them again at each check.</summary>
    public long Slices => Interlocked.Read(ref _slices);

    /// <summary>Approximate size of the spilled slices.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Writes the bytes of a slice to rows. Ok when all rows are committed.</summary>
    /// <param name="slice">The slice, which at least one data node has.</param>
    /// <param name="bytes">Must not change until the task has completed.</param>
    public async Task<StoreOutcome> SpillAsync(SliceRef slice, ReadOnlyMemory<byte> bytes)
    {
        var store = Store;
        Invariant.Holds(store is not null, "A slice is spilled by the owner of its volume.");
        var parts = new Task<StoreOutcome>[SpilledRows.PartsOf(slice.Length)];
        for (var part = 0; part < parts.Length; part++) parts[part] = PutAsync(store, slice, bytes, part);
        var outcomes = await Task.WhenAll(parts);
        var failed = Array.Find(outcomes, outcome => outcome != StoreOutcome.Ok);
        if (failed == StoreOutcome.Ok)
        {
            Interlocked.Increment(ref _slices);
            Interlocked.Add(ref _bytes, slice.Length);
        }

        // If this failed, some of the rows may exist. Wake the drain, which deletes them.
        _changed.Writer.TryWrite(true);
        return failed;
    }

    /// <summary>
    /// Reads a range of a slice from its rows; null when the rows do not contain it. The caller must release the run.
    /// </summary>
    public CachedRun? TryRead(SliceRef slice, int start, int length)
    {
        try
        {
            using var snapshot = rows.OpenSnapshot();
            var buffer = new RentedBuffer(length);
            if (SpilledRows.TryCopy(snapshot, slice, start, buffer.Bytes.Span)) return new CachedRun(slice.Id, start, buffer.Payload);

            buffer.PayloadReleased();
            return null;
        }
        catch (ObjectDisposedException)
        {
            // The volume is no longer owned, and this read began before.
            return null;
        }
    }

    /// <summary>
    /// Deletes all rows of the given slices in one mutation. False when it is not certain that they were deleted.
    /// </summary>
    public async Task<bool> DeleteAsync(IReadOnlyList<SliceRef> slices, CancellationToken cancellation)
    {
        if (slices.Count == 0) return true;
        var mutation = new SystemRowChange();
        using (var snapshot = rows.OpenSnapshot())
        {
            foreach (var slice in slices)
            {
                foreach (var key in SpilledRows.KeysOf(snapshot, slice.Id)) mutation.Delete(key);
            }
        }

        var deleted = Store!.ExecuteAsync(mutation, cancellation).AsTask();
        return await deleted.WaitAsync(cancellation) == StoreOutcome.Ok;
    }

    /// <summary>Called by the drain with the numbers that it has just counted.</summary>
    public void Counted(long slices, long bytes)
    {
        Interlocked.Exchange(ref _slices, slices);
        Interlocked.Exchange(ref _bytes, bytes);
    }

    /// <summary>Waits until a slice was spilled, or an attempt to spill one failed.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellation) => _changed.Reader.ReadAsync(cancellation);

    private static async Task<StoreOutcome> PutAsync(
        IVolumeStore store, SliceRef slice, ReadOnlyMemory<byte> bytes, int part)
    {
        var buffer = PayloadBuffers.Rent(SpilledRows.ValueBytesMax);
        var length = SpilledRows.WriteValue(slice, bytes.Span, part, buffer);
        var outcome = await store.ExecuteAsync(new SpillPart(SpilledRows.Key(slice.Id, part), buffer.AsMemory(0, length)));
        PayloadBuffers.Return(buffer);
        return outcome;
    }
}
