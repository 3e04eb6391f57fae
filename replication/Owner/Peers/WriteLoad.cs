namespace Gateway.Replication.Owner.Peers;

/// <summary>The large slices that are on their way to one node, and how long the last ones took.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class WriteLoad(TimeProvider time)
{
    /// <summary>Leaves time to send the slice directly, within a second in all.</summary>
    public static readonly TimeSpan PatienceMin = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan SampleLife = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private (TimeSpan Latency, long At) _direct;
    private TimeSpan _pace;
    private long _bytes;

    /// <summary>The pace is the time of the last slice, without its wait behind earlier ones. So a full line does not make a node slow.</summary>
    public (long Bytes, TimeSpan Pace) Current
    {
        get
        {
            lock (_gate) return (_bytes, _pace);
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

    public static bool IsSlow(TimeSpan pace, TimeSpan beside) => pace > 2 * beside + Jitter;

    /// <summary>The same behind a source. If that is not slow itself, its direct sends show how full the line is.</summary>
    public TimeSpan PatienceBehind(WriteLoad source)
    {
        var (own, other) = (Patience, source.Patience);
        return other > own && !IsSlow(source.Current.Pace, beside: Current.Pace) ? other : own;
    }

    public Transfer Begin(int bytes)
    {
        lock (_gate) return new Transfer(bytes, _bytes += bytes, time.GetTimestamp());
    }

    public void End(Transfer transfer, bool isDirect, bool isStored)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            _bytes -= transfer.Bytes;
            if (!isStored) return;
            var latency = time.GetElapsedTime(transfer.Began, now);
            _pace = latency * transfer.Bytes / Math.Max(1, transfer.QueuedBytes);
            if (isDirect) _direct = (latency, now);
        }
    }

    /// <summary>A node that hangs gives no answer that would show how slow it is.</summary>
    public void NoteLate(TimeSpan waited)
    {
        lock (_gate) _pace = waited > _pace ? waited : _pace;
    }

    /// <param name="QueuedBytes">Its own, and those that were under way before it.</param>
    public readonly record struct Transfer(int Bytes, long QueuedBytes, long Began);
}
