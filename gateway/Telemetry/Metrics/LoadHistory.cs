namespace Gateway.Telemetry.Metrics;

/// <summary>The load of a second, or the mean of a minute. Waits are in milliseconds, the rest is per second.</summary>
/// <param name="Second">The time of the sample, in seconds since 1970.</param>
/// <param name="TypicalWait">The typical latency of requests, in milliseconds.</param>
/// <param name="SlowWait">The 99th percentile of the latency, in milliseconds.</param>
internal readonly record struct LoadSample(
    long Second, float Requests, float ReadBytes, float WrittenBytes, float TypicalWait, float SlowWait);

/// <summary>The load of a gateway: ten minutes by seconds, and a day by minutes. One thread samples, any may read.</summary>
internal sealed class LoadHistory
{
    private const int SecondsMax = 600;
    private const int MinutesMax = 24 * 60;

    private readonly Lock _gate = new();
    private readonly Queue<LoadSample> _seconds = [];
    private readonly Queue<LoadSample> _minutes = [];
    private (long Second, long Requests, long Sent, long Received) _last;

    /// <param name="metrics">Null while the gateway serves nothing. The counters then restart at zero.</param>
    public void Sample(long second, GatewayMetrics? metrics)
    {
        if (second == _last.Second) return;

        var before = _last;
        _last = metrics is null
            ? (second, 0, 0, 0)
            : (second, metrics.RpcRequestsTotal + metrics.SmbRequestsTotal, metrics.BytesSent, metrics.BytesReceived);
        var (typical, slow) = metrics?.Waits.Take() ?? default;
        lock (_gate)
        {
            if (_seconds.Count > 0 && before.Second / 60 != second / 60) Add(_minutes, MeanOf(before.Second / 60), MinutesMax);
            var sample = new LoadSample(
                second, Rate(_last.Requests - before.Requests), Rate(_last.Sent - before.Sent), Rate(_last.Received - before.Received),
                (float)typical, (float)slow);
            Add(_seconds, sample, SecondsMax);
        }

        float Rate(long rise) => MathF.Round((float)Math.Max(0, rise) / Math.Max(1, second - before.Second));
    }

    public List<LoadSample> List(bool byMinutes, long after)
    {
        lock (_gate) return [.. (byMinutes ? _minutes : _seconds).Where(sample => sample.Second > after)];
    }

    private static void Add(Queue<LoadSample> samples, LoadSample sample, int max)
    {
        if (samples.Count == max) samples.Dequeue();
        samples.Enqueue(sample);
    }

    private LoadSample MeanOf(long minute)
    {
        var all = _seconds.Where(sample => sample.Second / 60 == minute).ToList();
        var requests = Math.Max(1, all.Sum(one => one.Requests));
        return new LoadSample(
            minute * 60, all.Average(one => one.Requests), all.Average(one => one.ReadBytes), all.Average(one => one.WrittenBytes),
            all.Sum(one => one.TypicalWait * one.Requests) / requests, all.Sum(one => one.SlowWait * one.Requests) / requests);
    }
}
