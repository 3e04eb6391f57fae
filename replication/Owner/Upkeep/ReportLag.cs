namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Estimates how many discarded bytes a figure from the reports of the nodes does not show yet.</summary>
/// <remarks>
/// The balance, which is the figure less all that was discarded, drops with a discard and recovers when the nodes report it. So the lag is
/// its distance from its earlier level. Other users of the disks lower the balance too, and some space never comes back, so only recent
/// discards can explain that distance. One caller at a time.
/// </remarks>
internal sealed class ReportLag(TimeProvider time)
{
    private static readonly TimeSpan SamplePeriod = TimeSpan.FromSeconds(1);

    /// <summary>Nodes that free space show some of it within this time.</summary>
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(5);

    /// <summary>At most one for each <see cref="SamplePeriod"/> within <see cref="FreedSpace.BackMax"/>.</summary>
    private readonly List<Sample> _samples = [];
    private long _level = long.MinValue;
    private long _discardedBytes;

    /// <summary>The discards that have been reported, or are no longer expected.</summary>
    private long _settledBytes;

    /// <summary>Returns the lag in bytes. To be called about once a second, or more often.</summary>
    /// <param name="figure">Grows when the nodes report a discard, and does not change with writes.</param>
    /// <param name="discardedBytes">Since the last call.</param>
    public long Follow(long figure, long discardedBytes)
    {
        _discardedBytes += discardedBytes;
        var balance = figure - _discardedBytes;
        if (_samples.Count == 0 || time.GetElapsedTime(_samples[^1].At) >= SamplePeriod) TakeSample(balance);

        _level = Math.Clamp(_level, balance, balance + _discardedBytes - _settledBytes);
        if (_level == balance) _settledBytes = _discardedBytes;
        return _level - balance;
    }

    private void TakeSample(long balance)
    {
        // A large deletion takes the nodes longer than any fixed time.
        var isCatchingUp = FindOlder(ProgressPeriod) is >= 0 and var earlier
            && balance - _samples[earlier].Balance >= FreedSpace.UsefulBytes;
        var expired = FindOlder(FreedSpace.BackMax);
        if (expired >= 0 && !isCatchingUp) _settledBytes = Math.Max(_settledBytes, _samples[expired].DiscardedBytes);
        _samples.RemoveRange(0, expired + 1);
        _samples.Add(new Sample(time.GetTimestamp(), _discardedBytes, balance));
    }

    private int FindOlder(TimeSpan age) => _samples.FindLastIndex(sample => time.GetElapsedTime(sample.At) >= age);

    private readonly record struct Sample(long At, long DiscardedBytes, long Balance);
}
