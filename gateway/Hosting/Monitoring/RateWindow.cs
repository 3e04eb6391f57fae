using Gateway.Cluster.Reports;

namespace Gateway.Hosting.Monitoring;

/// <summary>The values of counters at one moment.</summary>
internal readonly record struct RateCounts(long Requests, long ReadBytes, long WrittenBytes);

/// <summary>Rates over the last ten seconds, from counters sampled once a second.</summary>
internal sealed class RateWindow : IDisposable
{
    private const int SamplesMax = 11;

    private readonly TimeProvider _time;
    private readonly Func<RateCounts> _count;
    private readonly Queue<(long At, RateCounts Counts)> _samples = new();
    private readonly Lock _gate = new();
    private readonly ITimer _timer;

    public RateWindow(TimeProvider time, Func<RateCounts> count)
    {
        (_time, _count) = (time, count);
        Sample();
        _timer = time.CreateTimer(_ => Sample(), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
    }

    public RatesReport Read()
    {
        var (now, counts) = (_time.GetTimestamp(), _count());
        lock (_gate)
        {
            RateCounts[] all = [.. _samples.Select(sample => sample.Counts), counts];
            var seconds = Math.Max(_time.GetElapsedTime(_samples.Peek().At, now).TotalSeconds, 0.001);
            return new RatesReport
            {
                Requests = Math.Round(Rise(all, counts => counts.Requests) / seconds, 1),
                ReadBytes = Math.Round(Rise(all, counts => counts.ReadBytes) / seconds, 1),
                WrittenBytes = Math.Round(Rise(all, counts => counts.WrittenBytes) / seconds, 1),
            };
        }
    }

    public void Dispose() => _timer.Dispose();

    // A counter drops when this gateway loses a volume. A drop counts as zero, not as a negative rate.
    private static long Rise(RateCounts[] all, Func<RateCounts, long> counter) =>
        all.Zip(all.Skip(1), (before, after) => Math.Max(counter(after) - counter(before), 0)).Sum();

    private void Sample()
    {
        var sample = (_time.GetTimestamp(), _count());
        lock (_gate)
        {
            _samples.Enqueue(sample);
            if (_samples.Count > SamplesMax) _samples.Dequeue();
        }
    }
}
