using System.Diagnostics.Metrics;

namespace Gateway.Telemetry.Metrics;

/// <summary>The counters and measurements of a gateway. There is one meter, with a partial file for each area.</summary>
internal sealed partial class GatewayMetrics : IDisposable
{
    public const string MeterName = "Nasgate.Gateway";

    /// <summary>Upper bounds of the duration buckets in seconds, from cached replies to waits that look like a hang.</summary>
    private static readonly InstrumentAdvice<double> Durations = new()
    {
        HistogramBucketBoundaries = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private readonly Meter _meter;

    public GatewayMetrics(IMeterFactory meters)
    {
        _meter = meters.Create(MeterName);
        CreateRpcInstruments();
        CreateSmbInstruments();
        CreateAuthenticationInstruments();
    }

    /// <summary>How long clients of both protocols have waited. Unlike the histograms, this counts without Prometheus too.</summary>
    public WaitCounts Waits { get; } = new();

    public long BytesSent => RpcBytesOut + Volatile.Read(ref _smbBytesOut);

    public long BytesReceived => RpcBytesIn + Volatile.Read(ref _smbBytesIn);

    public void Dispose() => _meter.Dispose();
}
