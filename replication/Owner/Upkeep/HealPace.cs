namespace Gateway.Replication.Owner.Upkeep;

/// <summary>
/// Limits how fast heal copies. While clients are served, all nodes share one rate, and heal works only a third of the time.
/// Clients and heal share disks and processors. So when work takes longer because of other load, the rest after it is longer
/// too.
/// </summary>
/// <remarks>Any thread.</remarks>
/// <param name="bytesPerSecond">The rate for all nodes together.</param>
/// <param name="served">A number that changes when clients are served.</param>
internal sealed class HealPace(long bytesPerSecond, Func<long> served, TimeProvider time)
{
    /// <summary>Length of the rest, as a multiple of the working time.</summary>
    private const int RestFactor = 2;

    /// <summary>Longest rest. When a node delayed a copy for long, the time says little about the load.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Clients count as served this long after their last request.</summary>
    private static readonly TimeSpan BusyFor = TimeSpan.FromSeconds(1);

    private readonly RateLimit _rate = new(bytesPerSecond, time);
    private readonly Lock _gate = new();
    private long _servedBefore = served();
    private long? _servedAt;
    private int _hurries;
    private volatile bool _isRateSet;

    /// <summary>The rate applies now.</summary>
    public bool IsLimited => !IsHurried && (_isRateSet || IsBusy());

    /// <summary>The rate of a user, which applies without clients too.</summary>
    public void SetRate(long bytesPerSecond) => (_rate.BytesPerSecond, _isRateSet) = (bytesPerSecond, true);

    /// <summary>Removes the rate limit and the rests until the result is disposed.</summary>
    public Hurry BeginHurry()
    {
        Interlocked.Increment(ref _hurries);
        return new Hurry(this);
    }

    /// <summary>Waits until the rate allows these bytes.</summary>
    /// <returns>The time at which the work starts, for <see cref="RestAsync"/>.</returns>
    public async ValueTask<long> BeginAsync(long bytes, CancellationToken cancellation)
    {
        if (IsLimited) await _rate.PaceAsync(bytes, cancellation);
        return time.GetTimestamp();
    }

    /// <summary>Rests after work that started at the given time, while clients are served.</summary>
    public async ValueTask RestAsync(long began, CancellationToken cancellation)
    {
        if (IsHurried || !IsBusy()) return;

        var rest = time.GetElapsedTime(began) * RestFactor;
        await Task.Delay(rest < RestMax ? rest : RestMax, time, cancellation);
    }

    private bool IsHurried => Volatile.Read(ref _hurries) != 0;

    private bool IsBusy()
    {
        lock (_gate)
        {
            if (served() is var now && now != _servedBefore) (_servedBefore, _servedAt) = (now, time.GetTimestamp());
            return _servedAt is { } at && time.GetElapsedTime(at) < BusyFor;
        }
    }

    /// <summary>Must be disposed exactly once.</summary>
    public readonly struct Hurry(HealPace pace) : IDisposable
    {
        public void Dispose() => Interlocked.Decrement(ref pace._hurries);
    }
}
