namespace Gateway.Telemetry.Metrics;

/// <summary>Counts how long requests took, in buckets that grow by a fifth. Any thread.</summary>
internal sealed class WaitCounts
{
    private const int PerDoubling = 4;

    // From a microsecond to over a minute.
    private readonly long[] _counts = new long[27 * PerDoubling];

    public void Add(TimeSpan wait)
    {
        var bucket = (int)(PerDoubling * Math.Log2(Math.Max(1, wait.TotalMicroseconds)));
        Interlocked.Increment(ref _counts[Math.Min(bucket, _counts.Length - 1)]);
    }

    /// <summary>The median and the 99th percentile since the last call, in milliseconds. Zeros if there was no request.</summary>
    public (double Typical, double Slow) Take()
    {
        Span<long> upTo = stackalloc long[_counts.Length];
        var total = 0L;
        for (var bucket = 0; bucket < upTo.Length; bucket++) upTo[bucket] = total += Interlocked.Exchange(ref _counts[bucket], 0);
        return total == 0 ? default : (Reach(upTo, total * 0.5), Reach(upTo, total * 0.99));
    }

    private static double Reach(ReadOnlySpan<long> upTo, double count)
    {
        var bucket = 0;
        while (upTo[bucket] < count) bucket++;
        return Math.Pow(2, (bucket + 0.5) / PerDoubling) / 1000;
    }
}
