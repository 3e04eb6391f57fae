namespace Gateway.Replication.Owner.Peers;

/// <summary>The large slices that are on their way to one node, and how long the last ones took.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class WriteLoad(TimeProvider time)
{
    /// <summary>Leaves time to send the slice directly, within a second in all.</summary>
    public static readonly TimeSpan PatienceMin = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan SampleLife = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private (TimeSpan Latency, long At) _direct;
    private TimeSpan _latency;
    private long _bytes;

    public (long Bytes, TimeSpan Latency) Current
    {
        get
        {
            lock (_gate) return (_bytes, _latency);
        }
    }

    /// <summary>
    /// How long a slice for this node may wait for the relay. While the owner's line is full, a direct send is slow too, and would only
    /// add to the load.
    /// </summary>
    public TimeSpan Patience
    {
        get
        {
            TimeSpan latest;
            lock (_gate) latest = time.GetElapsedTime(_direct.At) < SampleLife ? _direct.Latency : TimeSpan.Zero;
            return 2 * latest > PatienceMin ? 2 * latest : PatienceMin;
        }
    }

    /// <returns>The timestamp for <see cref="End"/>.</returns>
    public long Begin(int bytes)
    {
        lock (_gate) _bytes += bytes;
        return time.GetTimestamp();
    }

    public void End(int bytes, long began, bool isDirect, bool isStored)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            _bytes -= bytes;
            if (!isStored) return;
            _latency = time.GetElapsedTime(began, now);
            if (isDirect) _direct = (_latency, now);
        }
    }

    /// <summary>A node that hangs gives no answer that would show how slow it is.</summary>
    public void NoteLate(TimeSpan waited)
    {
        lock (_gate) _latency = waited > _latency ? waited : _latency;
    }
}
