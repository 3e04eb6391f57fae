using System.Runtime.CompilerServices;
using Gateway.Replication.Slices;
using Gateway.Replication.Store;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>Reads slices through a cache of limited size. Reads ahead for sequential readers.</summary>
internal sealed class SliceReads(SliceFetch fetch, SliceCache cache, PageCacheReads pageCache, SlicesAhead ahead)
{
    /// <summary>Most bytes that are requested from a node at once.</summary>
    public const int FetchBytesMax = 1 << 20;

    /// <summary>From this length on, copying and checking take longer than a change of thread.</summary>
    private const int LongReadBytes = 512 << 10;

    private long _readBytes;

    public long ReadBytes => Interlocked.Read(ref _readBytes);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<StoreOutcome> ReadAsync(
        SliceRef slice, int offset, Memory<byte> destination, CancellationToken cancellation)
    {
        if (offset < 0 || destination.Length > slice.Length - offset)
            throw new ArgumentOutOfRangeException(nameof(offset), "The range is not within the slice.");

        // A thread with a cork reads a client's requests. If it did their work too, that client would get only one processor.
        if (destination.Length >= LongReadBytes && Cork.IsSet) await Task.Yield();

        Interlocked.Add(ref _readBytes, destination.Length);
        await ahead.TakeAsync(slice.Id, cancellation);
        while (!destination.IsEmpty)
        {
            var copied = cache.Copy(slice.Id, offset, destination.Span);
            if (copied == 0) copied = pageCache.Copy(slice, offset, destination.Span);
            if (copied == 0)
            {
                var (start, length) = RangeToFetch(slice, offset, destination.Length);
                var (outcome, run) = await fetch.ReadAsync(slice, start, length, cancellation);
                if (outcome != StoreOutcome.Ok) return outcome;

                var source = run!.Bytes.Span[(offset - start)..];
                copied = Math.Min(source.Length, destination.Length);
                source[..copied].CopyTo(destination.Span);
                cache.Add(run);
            }

            offset += copied;
            destination = destination[copied..];
        }

        return StoreOutcome.Ok;
    }

    // The range consists of whole blocks. A reader that goes on where a cached block ends is sequential, and more is fetched
    // than it asked for.
    private (int Start, int Length) RangeToFetch(SliceRef slice, int offset, int wanted)
    {
        var start = offset - offset % SliceLimits.BlockBytes;
        var forward = start != 0 && start == offset && cache.Contains(slice.Id, start - 1);
        var bytes = forward ? FetchBytesMax : offset - start + wanted;
        bytes = Math.Min(bytes + SliceLimits.BlockBytes - 1, FetchBytesMax);
        bytes -= bytes % SliceLimits.BlockBytes;
        return (start, Math.Min(bytes, slice.Length - start));
    }
}
