using Gateway.Replication.Owner.Replicas;

namespace Gateway.Replication.Owner.Upkeep;

/// <summary>Decides when one node is scrubbed. Scrub gives way to clients, and leaves an idle disk alone most of the time.</summary>
/// <param name="served">A number that changes when clients are served.</param>
internal sealed class ScrubPace(long bytesPerSecond, Func<long> served, TimeProvider time)
{
    /// <summary>The rate is divided by this while clients are served.</summary>
    private const int BusyDivisor = 8;

    /// <summary>The pause after a round, as a multiple of the time that the round takes at the full rate.</summary>
    private const int PauseFactor = 100;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromDays(30);

    private readonly RateLimit _rate = new(bytesPerSecond, time);
    private long _servedBefore = served();
    private long _roundBytes;

    /// <summary>Waits after a step that has read these bytes.</summary>
    public ValueTask RestAsync(long bytes, CancellationToken cancellation)
    {
        var before = _servedBefore;
        _servedBefore = served();
        _roundBytes += bytes;
        return _rate.PaceAsync(before == _servedBefore ? bytes : bytes * BusyDivisor, cancellation);
    }

    /// <summary>Returns the pause before the next round. A round that broke off is repeated soon.</summary>
    public TimeSpan EndRound(bool isComplete)
    {
        var seconds = isComplete ? (double)_roundBytes / bytesPerSecond * PauseFactor : 0;
        _roundBytes = 0;
        return TimeSpan.FromSeconds(Math.Clamp(seconds, PauseMin.TotalSeconds, PauseMax.TotalSeconds));
    }
}
