namespace Gateway.Replication.Owner.Peers;

/// <summary>The large slices that are on their way to one node, and how long the last ones took.</summary>
/// <remarks>Any thread.</remarks>
internal sealed class WriteLoad(TimeProvider time)
{
    /// <summary>More than clients have under way.</summary>
    private const int StepBytes = 32 << 20;

    /// <summary>Leaves time to send the slice directly, within a second in all.</summary>
    public static readonly TimeSpan PatienceMin = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan SampleLife = TimeSpan.FromSeconds(5);

    /// <summary>The source may be slow itself, so its queue must not take more of the second.</summary>
    private static readonly TimeSpan PatienceBehindMax = TimeSpan.FromMilliseconds(750);

    /// <summary>Below <see cref="PatienceBehindMax"/> by the time of a slice.</summary>
    private static readonly TimeSpan StepTime = TimeSpan.FromMilliseconds(600);

    private readonly Lock _gate = new();
    private (TimeSpan Latency, long At) _direct;
    private TimeSpan _pace;
    private TimeSpan _timePerMebibyte;
    private long _bytes;

    /// <summary>
    /// The length of the queue in coarse steps, by its bytes or its time. The pace is the time of the last slice without its wait behind
    /// earlier ones, so a full line does not make a node slow.
    /// </summary>
    public (long Steps, TimeSpan Pace) Current
    {
        get
        {
            lock (_gate) return (Math.Max(_bytes / StepBytes, (long)(_timePerMebibyte * _bytes / (1 << 20) / StepTime)), _pace);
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

    /// <summary>The same behind a source. While only that gets direct sends, they show how full the line is.</summary>
    public TimeSpan PatienceBehind(WriteLoad source) =>
        new(Math.Max(Patience.Ticks, Math.Min(source.Patience.Ticks, PatienceBehindMax.Ticks)));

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
            _pace = latency * transfer.Bytes / transfer.QueuedBytes;
            _timePerMebibyte = latency * (1 << 20) / transfer.QueuedBytes;
            if (isDirect) _direct = (latency, now);
        }
    }

    /// <summary>A node that hangs gives no answer that would show how slow it is. One without a slice was held up by its source.</summary>
    public void NoteLate(TimeSpan waited)
    {
        lock (_gate) _pace = _bytes > 0 && waited > _pace ? waited : _pace;
    }

    /// <param name="QueuedBytes">Its own, and those that were under way before it.</param>
    public readonly record struct Transfer(int Bytes, long QueuedBytes, long Began);
}
