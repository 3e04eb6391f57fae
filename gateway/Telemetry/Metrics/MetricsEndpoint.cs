using System.Net;
using Gateway.Network.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Gateway.Telemetry.Metrics;

/// <summary>
/// Answers <c>/metrics</c> for Prometheus, with the measurements of the process and of the runtime. The network can reach it, so
/// there are no names of files, clients or users in it.
/// </summary>
internal sealed class MetricsEndpoint : IAsyncDisposable
{
    private readonly MeterProvider _metrics;
    private readonly WebApplication _application;

    private MetricsEndpoint(MeterProvider metrics, WebApplication application) => (_metrics, _application) = (metrics, application);

    /// <exception cref="StartException">The port is in use.</exception>
    public static async Task<MetricsEndpoint> ListenAsync(IPEndPoint listen, ILoggerFactory loggers)
    {
        var metrics = Sdk.CreateMeterProviderBuilder()
            .AddMeter(GatewayMetrics.MeterName, VolumeMetrics.MeterName, NodeMetrics.MeterName, CertificateMetrics.MeterName)
            .AddMeter(BackupMetrics.MeterName, "System.Runtime")
            .AddPrometheusExporter()
            .Build();
        try
        {
            var application = await HttpEndpoint.ListenAsync(
                listen,
                PortUse.Metrics,
                routes => routes.MapPrometheusScrapingEndpoint(
                    "/metrics", metrics, configureBranchedPipeline: null, optionsName: null),
                loggers);
            return new MetricsEndpoint(metrics, application);
        }
        catch
        {
            metrics.Dispose();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        _metrics.Dispose();
    }
}
