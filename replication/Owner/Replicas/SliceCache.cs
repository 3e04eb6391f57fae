using Gateway.Replication.Slices;
using Gateway.Replication.Wire;

namespace Gateway.Replication.Owner.Replicas;

/// <summary>
/// Consecutive blocks of a slice whose checksums were verified. Freed when neither the cache nor a reader uses it.
/// </summary>
/// <param name="slice">The slice that the blocks belong to.</param>
/// <param name="start">Offset in the slice. The start of a block.</param>
/// <param name="content">The bytes, which are released with this object.</param>
internal sealed class CachedRun(SliceId slice, int start, LentPayload content) : IPayloadLender
{
    private int _references = 1;

    public SliceId Slice { get; } = slice;

    public int Start { get; } = start;

    public int Length { get; } = content.Length;

    public ReadOnlyMemory<byte> Bytes => content.Bytes;

    internal LinkedListNode<CachedRun>? Use { get; set; }

    public void Share() => Interlocked.Increment(ref _references);

    public void Release()
    {
        if (Interlocked.Decrement(ref _references) == 0) content.Release();
    }

    /// <summary>Returns the bytes for one more reader, which must release them.</summary>
    public LentPayload Lend()
    {
        Share();
        return new LentPayload(Bytes, this);
    }

    void IPayloadLender.PayloadReleased() => Release();
}

/// <summary>The slice blocks that were read last. Slices never change, so the cache cannot be outdated.</summary>
/// <remarks>
/// <para>Any thread. The least recently used run is dropped first.</para>
/// <para>
/// Content that is read from end to end and never again would push out everything else. So long runs have a part of their own at first.
/// They leave it when their slice is read another time (the idea of the 2Q cache).
/// </para>
/// </remarks>
/// <param name="bytesMax">Returns the limit of the size.</param>
internal sealed class SliceCache(Func<long> bytesMax)
{
    private const int LongRunBytes = 128 << 10;

    /// <summary>Long runs that were read once take a quarter of the cache, or this if it is more.</summary>
    private const long StreamedBytesMin = 32 << 20;

    private const int SeenMax = 4096;

    private readonly Lock _gate = new();
    private readonly Dictionary<(SliceId Slice, int Block), CachedRun> _blocks = [];
    private readonly LinkedList<CachedRun> _uses = new();
    private readonly LinkedList<CachedRun> _streamed = new();
    private readonly HashSet<SliceId> _seen = [];
    private readonly Queue<SliceId> _seenOrder = new();
    private long _bytes;
    private long _streamedBytes;
    private long _hits;
    private long _misses;

    public long Hits => Interlocked.Read(ref _hits);

    public long Misses => Interlocked.Read(ref _misses);

    public long BytesMax => bytesMax();

    /// <summary>The part of its limit that is left to <see cref="SlicesAhead"/>.</summary>
    public long AheadBytes { get; set; }

    public bool Contains(SliceId slice, int offset)
    {
        lock (_gate) return _blocks.ContainsKey((slice, offset / SliceLimits.BlockBytes));
    }

    /// <summary>Copies bytes from the offset to the end of one run; 0 when no run covers the offset.</summary>
    public int Copy(SliceId slice, int offset, Span<byte> destination)
    {
        CachedRun? run;
        lock (_gate)
        {
            if (!_blocks.TryGetValue((slice, offset / SliceLimits.BlockBytes), out run))
            {
                _misses++;
                return 0;
            }

            _hits++;
            run.Share();
            var list = run.Use!.List!;
            list.Remove(run.Use);
            list.AddLast(run.Use);
        }

        var source = run.Bytes.Span[(offset - run.Start)..];
        var copied = Math.Min(source.Length, destination.Length);
        source[..copied].CopyTo(destination);
        run.Release();
        return copied;
    }

    /// <summary>Takes ownership of the run. Blocks that are already cached stay with their run.</summary>
    public void Add(CachedRun run)
    {
        List<CachedRun>? evicted = null;
        var most = Math.Max(0, bytesMax() - AheadBytes);
        lock (_gate)
        {
            var isStreamed = run.Length > LongRunBytes && !_seen.Contains(run.Slice);
            run.Use = (isStreamed ? _streamed : _uses).AddLast(run);
            _bytes += run.Length;
            if (isStreamed) _streamedBytes += run.Length;
            for (var at = run.Start; at < run.Start + run.Length; at += SliceLimits.BlockBytes)
                _blocks.TryAdd((run.Slice, at / SliceLimits.BlockBytes), run);

            var mostStreamed = Math.Min(Math.Max(StreamedBytesMin, most / 4), most);
            while (_streamedBytes > mostStreamed) (evicted ??= []).Add(Evict(_streamed.First!.Value));
            while (_bytes > most) (evicted ??= []).Add(Evict(Oldest(most)));
        }

        if (evicted is null) return;
        foreach (var old in evicted) old.Release();
    }

    // What was read once goes first as long as it has more than its quarter.
    private CachedRun Oldest(long most) =>
        (_streamedBytes > most / 4 || _uses.First is null ? _streamed.First : _uses.First)!.Value;

    private CachedRun Evict(CachedRun run)
    {
        if (run.Use!.List == _streamed)
        {
            _streamedBytes -= run.Length;
            Remember(run.Slice);
        }

        run.Use.List!.Remove(run.Use);
        _bytes -= run.Length;
        for (var at = run.Start; at < run.Start + run.Length; at += SliceLimits.BlockBytes)
        {
            var key = (run.Slice, at / SliceLimits.BlockBytes);
            if (_blocks.TryGetValue(key, out var holder) && holder == run) _blocks.Remove(key);
        }

        return run;
    }

    private void Remember(SliceId slice)
    {
        if (!_seen.Add(slice)) return;

        _seenOrder.Enqueue(slice);
        if (_seenOrder.Count > SeenMax) _seen.Remove(_seenOrder.Dequeue());
    }
}
