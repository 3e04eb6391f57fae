using Gateway.Replication.Slices;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Slices that are fetched before a reader asks for them. Each enters the cache with its first read, so that it is not evicted unread.
/// </summary>
/// <remarks>Any thread. They take up to half of the cache's memory.</remarks>
internal sealed class SlicesAhead(SliceFetch fetch, SliceCache cache, PageCacheReads pageCache, TimeProvider time)
{
    private const int SlicesMax = 128;

    /// <summary>Other reads wait behind these, on the link and on the disk.</summary>
    private const int FetchingBytesMax = 4 * SliceLimits.BytesMax;

    /// <summary>A miss in the page cache makes the disk seek. So after one, this many slices are fetched without a look.</summary>
    private const int SlicesPerMiss = 8;

    /// <summary>After this, a reader fetches what it needs itself.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan UnreadMax = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<SliceId, Entry> _slices = [];
    private volatile int _assumedMisses;

    /// <inheritdoc cref="Store.IVolumeStore.TryReadAhead"/>
    public bool TryBegin(SliceRef slice)
    {
        if (cache.Contains(slice.Id, 0) || IsInPageCache(slice)) return true;
        var bytesMax = cache.BytesMax / 2;
        Entry entry;
        lock (_gate)
        {
            if (_slices.ContainsKey(slice.Id)) return true;
            var fetching = DropUnread();
            if (_slices.Count == SlicesMax || fetching + slice.Length > FetchingBytesMax || cache.AheadBytes + slice.Length > bytesMax)
                return false;
            _slices[slice.Id] = entry = new Entry(slice, time.GetTimestamp());
            cache.AheadBytes += slice.Length;
            _assumedMisses--;
        }

        _ = FetchAsync(entry);
        return true;
    }

    /// <summary>If the slice is being read ahead, waits for it and puts it into the cache.</summary>
    public Task TakeAsync(SliceId slice, CancellationToken cancellation)
    {
        if (cache.AheadBytes == 0) return Task.CompletedTask;
        Entry? entry;
        lock (_gate) entry = _slices.GetValueOrDefault(slice);
        return entry is null ? Task.CompletedTask : TakeAsync(entry, cancellation);
    }

    private async Task TakeAsync(Entry entry, CancellationToken cancellation)
    {
        if (Patience - time.GetElapsedTime(entry.Began) is { Ticks: > 0 } left)
            await entry.Fetched.Task.WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_gate)
        {
            if (entry.Fetched.Task.IsCompleted && Remove(entry) is { } run) cache.Add(run);
        }
    }

    private bool IsInPageCache(SliceRef slice)
    {
        if (_assumedMisses > 0) return false;
        if (pageCache.Copy(slice, slice.Length - 1, stackalloc byte[1]) != 0) return true;
        _assumedMisses = SlicesPerMiss;
        return false;
    }

    // The reader meets any failure again, and reports it.
    private async Task FetchAsync(Entry entry)
    {
        try
        {
            entry.Run = await fetch.TryOnceAsync(entry.Slice);
        }
        finally
        {
            entry.Fetched.SetResult();
        }
    }

    // Returns the bytes that are being fetched.
    private int DropUnread()
    {
        var fetching = 0;
        foreach (var entry in _slices.Values)
        {
            if (!entry.Fetched.Task.IsCompleted) fetching += entry.Slice.Length;
            else if (time.GetElapsedTime(entry.Began) > UnreadMax) Remove(entry)?.Release();
        }

        return fetching;
    }

    private CachedRun? Remove(Entry entry)
    {
        if (_slices.GetValueOrDefault(entry.Slice.Id) != entry) return null;
        _slices.Remove(entry.Slice.Id);
        cache.AheadBytes -= entry.Slice.Length;
        return entry.Run;
    }

    private sealed record Entry(SliceRef Slice, long Began)
    {
        public TaskCompletionSource Fetched { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CachedRun? Run { get; set; }
    }
}
