using System.Runtime.CompilerServices;
using Gateway.Replication.Owner.Peers;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Writes a slice to an open tray. If its nodes do not take the slice, it gets a new id in another tray (layout.md §3).</summary>
/// <remarks>Any thread.</remarks>
internal sealed class TrayWrites(
    VolumeEpoch volume, OpenTrays trays, TrayOpening opening, StorageSurvey survey, OwedSlices owed, SliceDiscards discards,
    TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Longer than a busy disk needs: a slice that is written again adds to the load.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    public WrittenSlices Written { get; } = new();

    /// <summary>Releases the buffer. Unavailable when cancelled.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<SliceWriteResult> WriteAsync(SliceBuffer buffer, int length, byte contentClass, CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                cancellation.ThrowIfCancellationRequested();
                if (trays.TryTake(length, contentClass) is var (tray, id))
                {
                    var slice = new SliceRef(id, length, buffer.Crc32C);
                    var state = await WriteAsync(tray, slice, buffer, cancellation);
                    if (state == ReplicaWriteState.Durable) return new SliceWriteResult(StoreOutcome.Ok, slice);
                    if (state == ReplicaWriteState.Fenced) return new SliceWriteResult(StoreOutcome.Unavailable, default);
                    if (state == ReplicaWriteState.Short) await Task.Delay(RetryPause, time, cancellation);
                    continue;
                }

                var opened = await trays.OpenAsync(contentClass).WaitAsync(cancellation);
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
        var write = new ReplicaWrite(volume, slice, buffer, tray.Nodes, owed);
        var state = ReplicaWriteState.Short;
        try
        {
            return state = await WaitAsync(tray, write, cancellation);
        }
        finally
        {
            write.Finish();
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

    private async Task<ReplicaWriteState> WaitAsync(OpenTray tray, ReplicaWrite write, CancellationToken cancellation)
    {
        var decided = write.SendAsync();
        while (true)
        {
            try
            {
                return await decided.WaitAsync(Patience, time, cancellation);
            }
            catch (TimeoutException)
            {
                write.GiveUpWaiting();
                if (opening.HasAlternative(tray)) return ReplicaWriteState.Short;
            }
        }
    }
}
