using System.Runtime.CompilerServices;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Gateway.Replication.Trays;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Writes a slice to an open tray. If its nodes do not take the slice, it gets a new id in another tray (layout.md §3).</summary>
/// <remarks>Any thread.</remarks>
internal sealed class TrayWrites(
    VolumeEpoch volume, OpenTrays trays, TrayOpening opening, StorageSurvey survey, OwedSlices owed, SliceDiscards discards,
    TimeProvider time)
{
    /// <summary>
    /// Durable slices that some node is still receiving. Beyond this, a write waits for all its nodes. It is more than one node may have
    /// outstanding, so that one that hangs slows nothing down.
    /// </summary>
    private const long TrailingBytesMax = 64 << 20;

    /// <summary>How many times the <see cref="Patience"/> is renewed for nodes that answer other writes meanwhile.</summary>
    private const int RenewalsMax = 3;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Longer than a busy disk needs: a slice that is written again adds to the load.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private long _trailingBytes;

    public WrittenSlices Written { get; } = new();

    /// <summary>Releases the buffer. Unavailable when cancelled.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<SliceWriteResult> WriteAsync(SliceBuffer buffer, int length, byte contentClass, CancellationToken cancellation)
    {
        var use = new TrayUse(contentClass, length < Tiers.SmallBytes);
        try
        {
            while (true)
            {
                cancellation.ThrowIfCancellationRequested();
                if (trays.TryTake(length, use) is var (tray, id))
                {
                    var slice = new SliceRef(id, length, buffer.Crc32C);
                    var state = await WriteAsync(tray, slice, buffer, cancellation);
                    if (state == ReplicaWriteState.Durable) return new SliceWriteResult(StoreOutcome.Ok, slice);
                    if (state == ReplicaWriteState.Fenced) return new SliceWriteResult(StoreOutcome.Unavailable, default);
                    if (state == ReplicaWriteState.Short) await Task.Delay(RetryPause, time, cancellation);
                    continue;
                }

                var opened = await trays.OpenAsync(use).WaitAsync(cancellation);
                if (opened == StoreOutcome.NoSpace) return new SliceWriteResult(opened, default);
                if (opened != StoreOutcome.Ok) await Task.Delay(RetryPause, time, cancellation);
            }
        }
        catch (OperationCanceledException)
        {
            return new SliceWriteResult(StoreOutcome.Unavailable, default);
        }
        finally
        {
            buffer.PayloadReleased();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReplicaWriteState> WriteAsync(OpenTray tray, SliceRef slice, SliceBuffer buffer, CancellationToken cancellation)
    {
        Written.Begin(slice);
        _ = buffer.Share();
        var write = new ReplicaWrite(volume, slice, buffer, tray.Nodes, owed, time);
        var state = ReplicaWriteState.Short;
        try
        {
            var decided = await DecideAsync(tray, write, cancellation);
            if (decided == ReplicaWriteState.Durable && Interlocked.Read(ref _trailingBytes) > TrailingBytesMax)
                await IsInTimeAsync(write.WhenAnswered(), write, cancellation);
            return state = decided;
        }
        finally
        {
            write.Finish();
            _ = CountTrailingAsync(write, slice.Length);
            var full = write.FindFull();
            full.ForEach(survey.NoteFull);
            if (state == ReplicaWriteState.Durable)
            {
                Written.Durable(slice);
            }
            else
            {
                Written.Forget(slice.Id);
                discards.Note([slice.Id]);
            }

            trays.End(tray, seals: state != ReplicaWriteState.Durable || full.Count != 0 && !tray.IsDegraded);
        }
    }

    private async Task<ReplicaWriteState> DecideAsync(OpenTray tray, ReplicaWrite write, CancellationToken cancellation)
    {
        var decided = write.SendAsync();
        while (!await IsInTimeAsync(decided, write, cancellation))
        {
            if (opening.HasAlternative(tray)) return ReplicaWriteState.Short;
        }

        return await decided;
    }

    // A slow disk with a queue is no reason to go elsewhere: the others are probably as busy.
    private async Task<bool> IsInTimeAsync(Task awaited, ReplicaWrite write, CancellationToken cancellation)
    {
        for (var renewals = 0; renewals <= RenewalsMax; renewals++)
        {
            var before = write.FindSilent();
            await awaited.WaitAsync(Patience, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (awaited.IsCompleted) return true;

            cancellation.ThrowIfCancellationRequested();
            if (write.FindSilent().Exists(before.Contains)) break;
        }

        write.GiveUpWaiting();
        return false;
    }

    private async Task CountTrailingAsync(ReplicaWrite write, int bytes)
    {
        Interlocked.Add(ref _trailingBytes, bytes);
        await write.WhenAnswered();
        Interlocked.Add(ref _trailingBytes, -bytes);
    }
}
