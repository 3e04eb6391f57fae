using Gateway.FileSystem.Buffers;
using Gateway.FileSystem.Changes;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Wire;
using Microsoft.Extensions.Logging;

namespace Gateway.FileSystem.Data;

internal sealed partial class WriteBack
{
    /// <summary>
    /// How long the size and times of writes are overlaid after the last buffer is durable. No snapshot lives longer than this.
    /// </summary>
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Call before a synchronous write, which must not overtake earlier writes. It waits until they are durable, and then needs no buffer.
    /// It is buffered itself only while unstable writes are buffered. Otherwise synchronous writes would keep each other in buffers long
    /// after the last unstable one, and small ones would cost a slice each instead of a few rows.
    /// </summary>
    public async ValueTask<(FileStatus Status, bool MustBuffer)> PrecedeAsync(ulong number, CancellationToken cancellation)
    {
        while (dirty.TryGet(number, out var file))
        {
            Task? exclusive;
            lock (file.Sync)
            {
                exclusive = file.Exclusive?.Task;
                if (exclusive is null && file.Buffers.Count == 0) break;
                if (exclusive is null && file.Buffers.Exists(buffer => buffer.HasUnstable)) return (FileStatus.Ok, true);
            }

            if (exclusive is not null)
            {
                await exclusive.WaitAsync(cancellation);
                continue;
            }

            var status = await FlushAsync(number);
            if (status is not (FileStatus.Ok or FileStatus.Stale)) return (status, false);
        }

        return (FileStatus.Ok, false);
    }

    /// <summary>Makes all data written to the file durable. Ok at once when there is none.</summary>
    public async ValueTask<FileStatus> FlushAsync(ulong number)
    {
        if (!dirty.TryGet(number, out var file)) return FileStatus.Ok;

        Task<FileStatus> done;
        lock (file.Sync)
        {
            if (file.Buffers.Count == 0) return FileStatus.Ok;
            file.Open?.Seal();
            done = file.Buffers[^1].Done.Task;
        }

        Drain(file);
        return await done;
    }

    public async ValueTask<FileStatus> FlushAllAsync()
    {
        StartFlushingAll();
        var worst = FileStatus.Ok;
        foreach (var (number, _) in dirty.All)
        {
            var status = await FlushAsync(number);
            if (status is not (FileStatus.Ok or FileStatus.Stale)) worst = status;
        }

        return worst;
    }

    /// <summary>
    /// Makes all data of the file durable, and holds later writes back until <see cref="LeaveExclusive"/>. For changes of size and
    /// times. The file is null when no writes are buffered.
    /// </summary>
    public async ValueTask<(FileStatus Status, DirtyFile? File)> EnterExclusiveAsync(
        ulong number, CancellationToken cancellation)
    {
        for (; ; )
        {
            if (!dirty.TryGet(number, out var file)) return (FileStatus.Ok, null);

            Task? wait = null;
            lock (file.Sync)
            {
                if (file.IsDead) continue;
                wait = file.Exclusive?.Task;
                file.Exclusive ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            if (wait is not null)
            {
                await wait.WaitAsync(cancellation);
                continue;
            }

            var status = await FlushAsync(number);
            if (status is FileStatus.Ok or FileStatus.Stale)
            {
                lock (file.Sync) file.Reset();
                return (FileStatus.Ok, file);
            }

            LeaveExclusive(file);
            return (status, null);
        }
    }

    public static void LeaveExclusive(DirtyFile file)
    {
        TaskCompletionSource? exclusive;
        lock (file.Sync)
        {
            exclusive = file.Exclusive;
            file.Exclusive = null;
        }

        exclusive?.SetResult();
    }

    /// <summary>Periodic work: flushes data that is idle or has failed before, and removes files that have none left.</summary>
    public void Tick()
    {
        foreach (var (number, file) in dirty.All)
        {
            lock (file.Sync)
            {
                var idle = clock.GetElapsedTime(file.TouchedAt);
                if (file.Buffers.Count > 0)
                {
                    if (idle >= options.WriteBackIdle || _budget.HasWaiters || file.Epoch != store.Epoch)
                        file.Open?.Seal();
                }
                else if (idle >= LingerTime && file.Exclusive is null && !file.IsDraining)
                {
                    dirty.Remove(number, file);
                }
            }

            Drain(file);
        }
    }

    /// <summary>Starts the drain of the file, unless it runs already or no buffer is sealed.</summary>
    private void Drain(DirtyFile file)
    {
        lock (file.Sync)
        {
            if (file.Buffers.Count == 0 || !file.Buffers[0].IsSealed) return;
            StartWrites(file);
            if (file.IsDraining) return;
            file.IsDraining = true;
        }

        _ = DrainAsync(file);
    }

    private async Task DrainAsync(DirtyFile file)
    {
        await Task.Yield();
        try
        {
            while (NextToDrain(file) is { } buffer)
            {
                var status = await MakeDurableAsync(file, buffer);
                if (!Finish(file, buffer, status)) return;
            }
        }
        catch (Exception e)
        {
            // The volume stops by itself after such a failure, but waiting callers must be released.
            LogDrainFailed(logger, file.Inode.Number, e);
            Finish(file, null, FileStatus.Unavailable);
        }
    }

    private WriteBuffer? NextToDrain(DirtyFile file)
    {
        lock (file.Sync)
        {
            StartWrites(file);
            if (file.Buffers.Count > 0 && file.Buffers[0].IsSealed) return file.Buffers[0];

            file.IsDraining = false;
            return null;
        }
    }

    /// <summary>Writes the slices of later buffers while earlier buffers are attached.</summary>
    private void StartWrites(DirtyFile file)
    {
        if (file.IsGone || file.Epoch != store.Epoch) return;
        foreach (var buffer in file.Buffers)
        {
            if (!buffer.IsSealed || buffer.IsPlaced) continue;
            buffer.IsPlaced = true;
            if (buffer.Filled > options.InlineBytesMax || !settler.TakesInline) buffer.Writing = WriteSliceAsync(file.Inode, buffer);
        }
    }

    private async Task<SliceWriteResult> WriteSliceAsync(InodeId inode, WriteBuffer buffer)
    {
        await _sliceWrites.WaitAsync();
        try
        {
            await Task.Yield();

            // The limits for slow nodes count the bytes of slices, so a buffer that is mostly empty is copied.
            var source = buffer.Filled >= buffer.Capacity / 2 ? new BufferLoan(this, buffer) : null;
            return await store.WriteContentAsync(inode, buffer.Written, source, CancellationToken.None);
        }
        finally
        {
            _sliceWrites.Release();
        }
    }

    private async ValueTask<FileStatus> MakeDurableAsync(DirtyFile file, WriteBuffer buffer)
    {
        SliceRef? slice = null;
        if (buffer.Writing is { } writing)
        {
            var written = await writing;
            if (written.Outcome != StoreOutcome.Ok) return StoreStatus.Of(written.Outcome);
            slice = written.Slice;
        }
        else if (file.IsGone)
        {
            return FileStatus.Stale;
        }

        var attach = new AttachMutation(volume, file.Inode, buffer.Fragments, buffer.Author)
        {
            Slice = slice,
            Inline = buffer.Written,
            Epoch = file.Epoch,
            Time = buffer.Time,
            WriteTime = buffer.WriteTime,
            ClearsPrivileges = buffer.ClearsPrivileges,
            Kept = buffer.Kept,
            IsMixed = buffer.IsMixed,
        };
        return await content.AttachAsync(attach);
    }

    /// <summary>Removes a buffer that is durable. False when the drain ends because the buffer has failed.</summary>
    private bool Finish(DirtyFile file, WriteBuffer? buffer, FileStatus status)
    {
        var isLost = file.Epoch != store.Epoch;
        var removed = new List<WriteBuffer>();
        var failed = new List<TaskCompletionSource<FileStatus>>();
        lock (file.Sync)
        {
            file.TouchedAt = clock.GetTimestamp();
            if (isLost) TakeLost(file, removed);
            else if (buffer is not null && status is (FileStatus.Ok or FileStatus.Stale)) Take(file, buffer, removed);
            else Retry(file, status == FileStatus.Unavailable ? buffer : null, failed);
            if (failed.Count > 0 || buffer is null) file.IsDraining = false;
        }

        foreach (var taken in removed)
        {
            taken.Done.TrySetResult(isLost ? FileStatus.Unavailable : status);
            Unpin(taken);
        }

        foreach (var done in failed) done.TrySetResult(status);
        return failed.Count == 0;
    }

    /// <summary>Lends a sealed buffer to the nodes that its slice is sent to.</summary>
    private sealed class BufferLoan(WriteBack owner, WriteBuffer buffer) : IPayloadSource, IPayloadLender
    {
        public LentPayload Lend(ReadOnlyMemory<byte> bytes)
        {
            buffer.Pin();
            return new LentPayload(bytes, this);
        }

        public void PayloadReleased() => owner.Unpin(buffer);
    }

    [LoggerMessage(
        EventId = 3001, Level = LogLevel.Error, Message = "Failed to flush the buffered writes of inode {Inode}")]
    private static partial void LogDrainFailed(ILogger logger, ulong inode, Exception exception);

    // The budget is returned before the flush becomes visible. Readers and slow nodes may need the bytes longer. They have limits of their
    // own and do not delay writers.
    private void Take(DirtyFile file, WriteBuffer buffer, List<WriteBuffer> removed)
    {
        file.Buffers.Remove(buffer);
        file.Bytes -= buffer.Capacity;
        _budget.Return(buffer.Capacity);
        removed.Add(buffer);
    }

    /// <summary>Removes what was written before the epoch changed. It is lost, which the new write verifier shows.</summary>
    private void TakeLost(DirtyFile file, List<WriteBuffer> removed)
    {
        foreach (var buffer in file.Buffers.ToArray())
        {
            if (buffer.Writing is { IsCompleted: false }) continue;
            Take(file, buffer, removed);
        }

        file.Reset();
    }

    /// <summary>Reports the failure to all callers that wait. The buffers stay for the next attempt.</summary>
    /// <param name="file">The file of the buffers.</param>
    /// <param name="unknown">
    /// A buffer that may have been attached despite the failure. It needs a new slice: the old one is discarded once it has been
    /// overwritten.
    /// </param>
    /// <param name="failed">Receives the tasks to complete outside the lock.</param>
    private static void Retry(DirtyFile file, WriteBuffer? unknown, List<TaskCompletionSource<FileStatus>> failed)
    {
        foreach (var buffer in file.Buffers)
        {
            if (!buffer.IsSealed) continue;
            failed.Add(buffer.Done);
            buffer.Done = WriteBuffer.NewDone();
            if (buffer != unknown && buffer.Writing is not { IsCompleted: true, Result.Outcome: not StoreOutcome.Ok }) continue;
            buffer.Writing = null;
            buffer.IsPlaced = false;
        }
    }
}
