using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.Replication;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem.Data;

/// <summary>
/// Buffers written data, and makes it durable in the background. Requests fill the buffers, of which each file has a limited number.
/// The buffers are written as slices and attached to their file in the order of the writes.
/// </summary>
/// <remarks>
/// Thread-safe. An append holds the lock of its file only while it copies. One drain per file attaches the buffers, oldest first, while
/// later ones are already being written. No data disappears without a change of the write verifier: a buffer that cannot be made
/// durable stays, and is tried again until it is durable or the epoch ends.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle; writes may outlive the tree.")]
internal sealed partial class WriteBack(
    IVolumeStore store, FileTreeOptions options, TimeProvider clock, ILogger logger, DirtyFiles dirty, VolumeContext volume,
    ContentChanges content, Settler settler)
{
    private readonly WriteBudget _budget = new(options.WriteBackBytesMax, clock);
    private readonly BufferPool _buffers = new(WriteBuffer.LargeBytes, options.WriteBackRetainedBytes);
    private readonly SemaphoreSlim _sliceWrites = new(options.SliceWritesMax);

    public long BufferedBytes => _budget.Used;

    /// <summary>Checks that a write fits on the nodes, beside all that is buffered.</summary>
    public async ValueTask<StoreOutcome> AdmitAsync(Author author, long bytes, CancellationToken cancellation)
    {
        var outcome = await store.AdmitWriteAsync(author, bytes, BufferedBytes, cancellation);
        if (outcome != StoreOutcome.NoSpace || store.SpaceShownTo(author).AvailableBytes < bytes) return outcome;

        // That was too much: buffers count with their whole capacity, and twice once their slices are on the nodes.
        return await FlushAllAsync() == FileStatus.Ok ? await store.AdmitWriteAsync(author, bytes, BufferedBytes, cancellation) : outcome;
    }

    /// <summary>
    /// Accepts all bytes of a write, or none. They become durable with <see cref="FlushAsync(ulong)"/>, or later in the background.
    /// </summary>
    public async ValueTask<FileStatus> AppendAsync(
        InodeId inode, long offset, ReadOnlySequence<byte> data, bool isUnstable, long changeTime, WriteTerms terms,
        CancellationToken cancellation)
    {
        DirtyFile file;
        WriteBuffer? spare = null;
        try
        {
            for (; ; )
            {
                file = dirty.GetOrAdd(inode);
                Task? wait = null;
                lock (file.Sync)
                {
                    if (file.IsDead) continue;
                    if (file.Exclusive is { } exclusive) wait = exclusive.Task;
                    else if (TryAppend(file, offset, data, isUnstable, changeTime, terms, ref spare)) break;
                }

                if (wait is not null)
                {
                    await wait.WaitAsync(cancellation);
                    continue;
                }

                if (spare is not null) Return(spare);
                (var status, spare) = await RentAsync(file, (int)data.Length, cancellation);
                if (status != FileStatus.Ok) return status;
            }
        }
        finally
        {
            if (spare is not null) Return(spare);
        }

        Drain(file);
        return FileStatus.Ok;
    }

    /// <summary>Drops the buffered data of a file that was removed.</summary>
    public void Forget(ulong number)
    {
        if (!dirty.TryGet(number, out var file)) return;
        lock (file.Sync)
        {
            file.IsGone = true;
            file.Open?.Seal();
        }

        Drain(file);
    }

    private bool TryAppend(
        DirtyFile file, long offset, in ReadOnlySequence<byte> data, bool isUnstable, long changeTime, in WriteTerms terms,
        ref WriteBuffer? spare)
    {
        if (file.Epoch != store.Epoch)
        {
            // The verifier has changed with the epoch, so clients repeat the writes that they have not committed.
            if (file.Buffers.Count > 0)
            {
                file.Open?.Seal();
                return false;
            }

            file.Reset();
            file.Epoch = store.Epoch;
        }

        var length = (int)data.Length;
        var open = file.Open;
        if (open is null || !open.HasSpace(length))
        {
            open?.Seal();
            if (spare is null || !spare.HasSpace(length)) return false;
            open = spare;
            spare = null;
            file.Buffers.Add(open);
            file.Bytes += open.Capacity;
            file.LastCapacity = open.Capacity;
        }

        open.IsMixed |= open.Filled > 0 && open.Author.Id != terms.Author.Id;
        open.Author = terms.Author;
        open.Append(offset, data);
        open.HasUnstable |= isUnstable;
        open.ClearsPrivileges |= terms.ClearsPrivileges;
        open.Kept &= terms.Kept;
        file.Note(offset + length, Timestamp.NanosecondsNow(clock), changeTime, terms.Kept);
        (open.Time, open.WriteTime) = (file.Time, file.WriteTime);
        file.TouchedAt = clock.GetTimestamp();
        if (open.Filled == open.Capacity || open.Fragments.IsFull) open.Seal();
        return true;
    }

    private async ValueTask<(FileStatus Status, WriteBuffer? Buffer)> RentAsync(
        DirtyFile file, int length, CancellationToken cancellation)
    {
        Drain(file);
        int capacity;
        Task<FileStatus>? oldest = null;
        lock (file.Sync)
        {
            capacity = WriteBuffer.CapacityFor(length, file.Buffers.Count == 0 ? 0 : file.LastCapacity);
            var isLost = file.Epoch != store.Epoch;
            if (file.Buffers.Count > 0 && (isLost || file.Bytes + capacity > options.WriteBackBytesPerFileMax))
                oldest = file.Buffers[0].Done.Task;
        }

        if (oldest is not null)
        {
            var status = await oldest.WaitAsync(cancellation);
            if (status is not (FileStatus.Ok or FileStatus.Stale)) return (status, null);
        }

        if (!_budget.TryTake(capacity))
        {
            StartFlushingAll();
            if (!await _budget.TakeAsync(capacity, options.WriteBackTimeout, cancellation))
                return (store.Space.AvailableBytes < capacity ? FileStatus.NoSpace : FileStatus.Unavailable, null);
        }

        return (FileStatus.Ok, new WriteBuffer(_buffers.Rent(capacity), capacity));
    }

    /// <summary>Starts to flush all buffered data.</summary>
    private void StartFlushingAll()
    {
        foreach (var (_, file) in dirty.All)
        {
            lock (file.Sync) file.Open?.Seal();
            Drain(file);
        }
    }

    private void Return(WriteBuffer buffer)
    {
        _budget.Return(buffer.Capacity);
        Unpin(buffer);
    }

    private void Unpin(WriteBuffer buffer)
    {
        if (buffer.Unpin()) _buffers.Return(buffer.Array);
    }
}
