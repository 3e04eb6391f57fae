namespace Gateway.Replication.Standby;

/// <summary>
/// Tells whether a standby would have all entries soon. Their number alone does not say so: one entry of a restore changes hundreds of
/// rows, and a checkpoint may have to be loaded first.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class CatchUp(TimeProvider time)
{
    private const ulong BehindMax = 2000;

    /// <summary>Half of the time that a gateway gets after a hand-over.</summary>
    private static readonly TimeSpan Soon = TakeoverRule.HandOverPatience / 2;

    private readonly Lock _gate = new();
    private readonly long _beganAt = time.GetTimestamp();
    private long? _caughtUpAt;
    private TimeSpan? _perEntry;

    /// <summary>Time since the rows last had everything that the answering node knew to be committed.</summary>
    public TimeSpan SinceCaughtUp
    {
        get
        {
            lock (_gate) return time.GetElapsedTime(_caughtUpAt ?? _beganAt);
        }
    }

    public void NoteApplied(ulong entries, TimeSpan took)
    {
        if (entries == 0) return;
        lock (_gate) _perEntry = took / entries;
    }

    public void NoteCaughtUp()
    {
        lock (_gate) _caughtUpAt = time.GetTimestamp();
    }

    /// <summary>The rows are being replaced, so earlier entries say nothing about the time that is left.</summary>
    public void NoteRebuild()
    {
        lock (_gate) _perEntry = null;
    }

    /// <param name="behind">The number of entries that the rows lack.</param>
    public bool IsNear(ulong behind)
    {
        if (behind > BehindMax) return false;
        lock (_gate) return behind == 0 || (_caughtUpAt is { } then && time.GetElapsedTime(then) <= Soon) || _perEntry * behind <= Soon;
    }
}
