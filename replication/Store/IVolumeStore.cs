using Gateway.Replication.Rows;
using Gateway.Replication.Rows.History;
using Gateway.Replication.Slices;
using Gateway.Replication.Store.History;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Store;

/// <summary>
/// One volume as the file system sees it: replicated ordered rows and immutable slices. Everything that a caller can see through it is
/// durable on a majority of the nodes.
/// </summary>
/// <remarks>
/// Threading: all members may be called from any thread. Mutations run one at a time on the volume's
/// sequencer. Two implementations: the replicated one, and an in-memory one for tests of the file system.
/// </remarks>
public interface IVolumeStore
{
    /// <summary>The epoch in which this process owns the volume.</summary>
    ulong Epoch { get; }

    /// <summary>Changes if and only if buffered writes may have been lost (RFC 1813 §3.3.7, writeverf3).</summary>
    ulong WriteVerifier { get; }

    /// <summary>The space of the volume, as its nodes have reported it.</summary>
    StoreSpace Space { get; }

    /// <summary>The space in which deleted content is free at once, unless it is protected. An estimate that admits no change.</summary>
    StoreSpace ShownSpace => Space;

    /// <summary>
    /// The rows follow those of a volume at another site. They change without mutations, which are all refused, and the locks and opens in
    /// them are those of that site.
    /// </summary>
    bool IsCopy => false;

    /// <summary>The directories whose files are written with a protection of their own.</summary>
    IReadOnlyList<ContentClass> Classes => [];

    /// <summary>The <see cref="ShownSpace"/> for one client: with what gives way only to it, and without the reserve for others.</summary>
    StoreSpace SpaceShownTo(Author author) => ShownSpace;

    /// <summary>
    /// NoSpace if so many bytes do not fit. If the history can give up space, completes when it has done so, or with Unavailable if that
    /// takes long.
    /// </summary>
    ValueTask<StoreOutcome> FindSpaceAsync(long bytes, CancellationToken cancellation = default) =>
        ValueTask.FromResult(Space.AvailableBytes < bytes ? StoreOutcome.NoSpace : StoreOutcome.Ok);

    /// <summary>The same for a write of a client, which must leave the reserve for others.</summary>
    /// <param name="bufferedBytes">What has been admitted, and is not on the nodes yet.</param>
    ValueTask<StoreOutcome> AdmitWriteAsync(Author author, long bytes, long bufferedBytes, CancellationToken cancellation = default) =>
        FindSpaceAsync(bytes + bufferedBytes, cancellation);

    /// <summary>
    /// Whether an author could write so many bytes. Waits while they fit only into <see cref="SpaceShownTo"/>, and frees nothing.
    /// </summary>
    ValueTask<bool> HasSpaceAsync(long bytes, Author author = default, CancellationToken cancellation = default) =>
        ValueTask.FromResult(bytes <= Space.AvailableBytes);

    /// <summary>
    /// Runs the mutation in the sequencer and completes when its effects are durable on a majority and visible
    /// to new snapshots. A mutation that changed nothing completes when everything it may have seen is durable.
    /// </summary>
    /// <remarks>
    /// The call can be cancelled until the mutation starts. After that, <see cref="StoreOutcome.Unavailable"/> means that the outcome is
    /// unknown, and the caller must not answer as if the mutation had failed.
    /// </remarks>
    ValueTask<StoreOutcome> ExecuteAsync(Mutation mutation, CancellationToken cancellation = default);

    /// <summary>Opens a view of the committed rows.</summary>
    IRowView OpenSnapshot();

    /// <summary>
    /// Opens the rows as they were at the end of a moment. The outcome is Pruned when the history does not reach back to it, and
    /// Unavailable while old values since then are still being loaded.
    /// </summary>
    StoreOutcome OpenHistory(in Moment moment, out IRowView? rows);

    /// <summary>
    /// Completes once this process is known to have been the owner at a moment after the call. For that, the owner lease is compared with
    /// the clock (quorum-protocol.md §5.1). Call it after reading and before answering. It normally completes synchronously.
    /// </summary>
    ValueTask<StoreOutcome> ConfirmReadAsync(CancellationToken cancellation = default);

    /// <summary>
    /// Stores the bytes as a new slice, at most <see cref="SliceLimits.BytesMax"/>. Completes when the slice is durable on W nodes.
    /// </summary>
    /// <remarks>
    /// The caller must not change <paramref name="data"/> until the task completes. With a <paramref name="source"/>, the bytes are
    /// borrowed from it instead of copied. They may stay borrowed after the task has completed, until the slowest node has them or is given
    /// up.
    /// </remarks>
    ValueTask<SliceWriteResult> WriteSliceAsync(
        ReadOnlyMemory<byte> data, IPayloadSource? source = null, byte contentClass = 0, CancellationToken cancellation = default);

    /// <summary>A hint that the slice will be read soon. False if too much is being read ahead: the caller may ask again later.</summary>
    bool TryReadAhead(SliceRef slice) => true;

    /// <summary>Reads part of a slice from any node that has an intact copy. Damaged copies that it meets are repaired.</summary>
    ValueTask<StoreOutcome> ReadSliceAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation = default);
}

/// <summary>Outcome of a store operation.</summary>
public enum StoreOutcome
{
    /// <summary>Done, and durable on a majority.</summary>
    Ok,

    /// <summary>No majority answered in time, or the volume was lost. A later attempt may succeed.</summary>
    Unavailable,

    /// <summary>The nodes have no space except the reserve for deletions. Nothing was changed.</summary>
    NoSpace,

    /// <summary>No node has an intact copy. Only for reads.</summary>
    Damaged,

    /// <summary>The history does not reach back so far. Only for views of the history.</summary>
    Pruned,

    /// <summary>The history cannot be changed.</summary>
    ReadOnly,

    /// <summary>The history has given up this version, because space was short. Only for reads in views of the history.</summary>
    Dropped,
}

public readonly record struct SliceWriteResult(StoreOutcome Outcome, SliceRef Slice);

/// <summary>In bytes of clients, whatever the number of copies. The total is what is used plus what still fits.</summary>
public readonly record struct StoreSpace(long TotalBytes, long FreeBytes, long AvailableBytes)
{
    /// <summary>A tenth of the space. When less is available, history is deleted to free space.</summary>
    public long LowBytes => TotalBytes / 10;

    /// <summary>Less than <see cref="LowBytes"/> is available.</summary>
    public bool IsNearlyFull => AvailableBytes < LowBytes;
}

/// <summary>A change of the rows. The volume's sequencer runs it once.</summary>
public abstract class Mutation
{
    /// <summary>
    /// True for a change that must succeed even when the nodes are full: removals, truncations, unlocks, and mutations that check
    /// <see cref="MutationContext.IsFull"/> themselves. Other mutations are refused with <see cref="StoreOutcome.NoSpace"/> once only the
    /// reserve is left.
    /// </summary>
    public virtual bool FreesSpace => false;

    /// <summary>False for a change that is not to wait for space on full nodes.</summary>
    public virtual bool NeedsSpace => !FreesSpace;

    /// <summary>Who asks for the change. On full nodes, it may wait for the history that gives way only to this author.</summary>
    public virtual Author Author => default;

    /// <summary>What the change counts as against the reserve for other authors; 0 if it was admitted before, or is the server's.</summary>
    public virtual int ChargedBytes => 0;

    /// <summary>Its author must leave the rest of the space to others. It must behave as on full nodes.</summary>
    public bool IsOverReserve { get; internal set; }

    /// <summary>
    /// Checks everything, and changes rows only when it will succeed. Runs on the sequencer, so it must not block, wait or keep the
    /// context. Results go into the mutation's own fields. An exception stops the volume.
    /// </summary>
    public abstract void Execute(MutationContext context);
}

/// <summary>The rows after all earlier mutations, with the changes of this one.</summary>
public abstract class MutationContext : IRowReader
{
    /// <summary>The epoch whose owner runs the mutation.</summary>
    public abstract ulong Epoch { get; }

    /// <summary>Nanoseconds since 1970, by the <see cref="RecordClock"/>. It goes back if the time of day was set back by much.</summary>
    public abstract long ClockNanoseconds { get; }

    /// <summary>True when the nodes have no space except the reserve for changes that free some.</summary>
    public abstract bool IsFull { get; }

    public abstract bool TryGet(ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value);

    public abstract IRowCursor OpenCursor();

    public abstract void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    public abstract void Delete(ReadOnlySpan<byte> key);

    /// <summary>
    /// Gives the value that a row had until now, for the history. To be called before the change of the row, when a shorter value means
    /// the same. It has no effect if the volume keeps no history, or if the row has changed before in this second.
    /// </summary>
    /// <param name="key">Of the row.</param>
    /// <param name="value">It may refer to a slice that was written only now.</param>
    /// <param name="since">
    /// Number of the moment in which the row got its value, or of an earlier one. If a snapshot was taken since then, it needs the true
    /// value, and the call has no effect.
    /// </param>
    public abstract void KeepOldValue(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long since);

    /// <summary>
    /// To be called when the slice gets its first reference. It must have been written before (quorum-protocol.md I7). Once discarded, it
    /// must never be referenced again, not even in the same mutation, unless the history still has it.
    /// </summary>
    public abstract void Reference(SliceRef slice);

    /// <summary>
    /// To be called when the slice has lost its last reference. The nodes delete it once this mutation is durable and the history does not
    /// need it any longer.
    /// </summary>
    /// <param name="slice">The slice.</param>
    /// <param name="retention">When the history may give it up.</param>
    public abstract void Discard(SliceRef slice, RetentionClass retention = default);
}
