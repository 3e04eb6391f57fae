using Gateway.Replication.Owner.Recovery;
using Gateway.Replication.Owner.Replicas;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;
using Microsoft.Extensions.Logging;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Deletes the rows of a spilled slice when W data nodes have read the slice back from their disks, or when no entry can refer
/// to it any more. Nothing else deletes these rows. Heal copies the slices to the nodes that lack them.
/// </summary>
/// <remarks>
/// One loop. While there are spilled slices, it checks all of them again and again, and rests much longer than it works.
/// </remarks>
internal sealed class SpillDrain(
    RecoveredVolume recovered, SliceReadBack readBack, TimeProvider time, ILogger logger)
{
    private const int SlicesAtOnce = 64;
    private const int RestFactor = 20;

    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    /// <summary>A check also takes long when it waits for a node. The witness stays full until the next one.</summary>
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly SpilledSlices _spilled = recovered.Slices.Spilled;

    public async Task RunAsync(CancellationToken cancellation)
    {
        var had = false;
        while (true)
        {
            // The first check finds slices that an earlier owner has spilled.
            var began = time.GetTimestamp();
            if (await LookAsync(cancellation))
            {
                had = true;
                var rest = time.GetElapsedTime(began) * RestFactor;
                await Task.Delay(rest < PauseMin ? PauseMin : rest > PauseMax ? PauseMax : rest, time, cancellation);
                continue;
            }

            if (had)
            {
                // No checkpoint could be written meanwhile, so the journal was not trimmed.
                Log.SpillDrained(logger);
                recovered.Store.RetryCheckpoint();
                had = false;
            }

            await _spilled.WaitAsync(cancellation);
        }
    }

    // Returns true when spilled slices are left.
    private async Task<bool> LookAsync(CancellationToken cancellation)
    {
        var (slices, bytes, last) = (0L, 0L, (SliceId?)null);
        var batch = new SliceRef[SlicesAtOnce];
        while (true)
        {
            int count;
            using (var snapshot = recovered.Store.OpenSnapshot()) count = SpilledRows.ReadSlices(snapshot, last, batch);
            if (count == 0) break;

            last = batch[count - 1].Id;
            var found = batch[..count];
            var done = FindUnreferenced(found);
            done.AddRange(await readBack.FindDurableAsync([.. found.Except(done)], cancellation));
            if (!await _spilled.DeleteAsync(done, cancellation)) done.Clear();
            slices += count - done.Count;
            bytes += found.Except(done).Sum(slice => (long)slice.Length);
        }

        _spilled.Counted(slices, bytes);
        return slices != 0;
    }

    // Checks the written slices before the live ones, see WrittenSlices.Contains.
    private List<SliceRef> FindUnreferenced(SliceRef[] slices)
    {
        var settled = Array.FindAll(slices, slice => !recovered.Slices.Written.Contains(slice.Id));
        using var snapshot = recovered.Store.OpenSnapshot();
        return [.. settled.Where(slice => !SystemRows.TryFindLiveSlice(snapshot, slice.Id, out _))];
    }
}
