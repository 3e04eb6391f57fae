namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Decides when one node is scrubbed. Scrub gives way to clients, and leaves an idle disk alone most of the time.</summary>
/// <param name="served">A number that changes when clients are served.</param>
internal sealed class ScrubPace(long bytesPerSecond, Func<long> served, TimeProvider time)
{
    /// <summary>The rate is divided by this while clients are served.</summary>
    private const int BusyDivisor = 8;

    /// <summary>The pause after a round, as a multiple of the time that the round takes at the full rate.</summary>
    private const int PauseFactor = 100;

    /// <summary>From the beginning of a round to that of the next.</summary>
    private static readonly TimeSpan PeriodMax = TimeSpan.FromDays(30);

    /// <summary>The rest of the period is for the time in which the node is away or slow.</summary>
    private static readonly TimeSpan RoundMax = TimeSpan.FromDays(28);

    private readonly RateLimit _rate = new(bytesPerSecond, time);
    private long _servedBefore = served();

    /// <summary>Waits after a step that has read these bytes.</summary>
    /// <param name="nodeBytes">What a whole round reads.</param>
    public ValueTask RestAsync(long bytes, long nodeBytes, CancellationToken cancellation)
    {
        var before = _servedBefore;
        _servedBefore = served();
        var usual = before == _servedBefore ? bytesPerSecond : bytesPerSecond / BusyDivisor;
        _rate.BytesPerSecond = Math.Max(usual, (long)(nodeBytes / RoundMax.TotalSeconds));
        return _rate.PaceAsync(bytes, cancellation);
    }

    /// <summary>True unless the round has ended, and the pause after it still lasts. A clock that went back ends the pause.</summary>
    public bool IsDue(ScrubRound round)
    {
        if (round.Next != default || round.Ended is not { } ended) return true;

        var now = time.GetUtcNow();
        return now < ended || now - round.Began >= PeriodMax
            || (now - ended).TotalSeconds >= (double)round.Bytes / bytesPerSecond * PauseFactor;
    }
}
