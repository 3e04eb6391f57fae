namespace Gateway.Network.Addresses;

/// <summary>
/// Measures the load of a volume during one epoch: the median rate of the last three periods, so that a single burst does not count.
/// Not thread-safe.
/// </summary>
internal sealed class LoadMeter(ulong epoch, TimeProvider time)
{
    private const int Periods = 3;

    /// <summary>A journal entry counts as the largest write that it can carry inline, because such writes are not in the bytes.</summary>
    private const int EntryBytes = 32 << 10;

    private readonly Queue<long> _rates = new();
    private (long Timestamp, long Work)? _last;

    public ulong Epoch => epoch;

    /// <summary>Null until three periods have been measured.</summary>
    public long? BytesPerSecond => _rates.Count < Periods ? null : _rates.Order().ElementAt(Periods / 2);

    /// <summary>Ends a period.</summary>
    /// <param name="bytes">The content that was read and written so far.</param>
    /// <param name="entries">The journal entries that were committed so far.</param>
    public void Sample(long bytes, ulong entries)
    {
        var (now, work) = (time.GetTimestamp(), bytes + (long)entries * EntryBytes);
        if (_last is { } last && time.GetElapsedTime(last.Timestamp, now).TotalSeconds is > 0 and var seconds)
            _rates.Enqueue((long)(Math.Max(0, work - last.Work) / seconds));
        if (_rates.Count > Periods) _rates.Dequeue();
        _last = (now, work);
    }
}
