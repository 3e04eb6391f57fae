using Gateway.Admin;
using Gateway.Hosting;
using Gateway.Replication.Links;
using Gateway.Replication.Owner;

namespace Gateway.Operations;

/// <summary>Reports the state of this gateway: volumes, clients, rates and certificates.</summary>
internal sealed class StatusOperations(LinkTrust trust, GatewayParts gateway) : IDisposable
{
    private readonly long _began = gateway.Time.GetTimestamp();
    private readonly RateWindow _rates = new(gateway.Time, () => Count(gateway.Server, gateway.Volumes));

    public StatusReport Get() => new()
    {
        ClusterId = gateway.Secret.Cluster.ToString(),
        UptimeSeconds = Math.Round(gateway.Time.GetElapsedTime(_began).TotalSeconds, 1),
        Volumes = [.. gateway.Volumes.Statuses.Select(status => status.ToReport() with
        {
            Address = gateway.Volumes.Places.Of(status)?.ToString(),
            Exports = gateway.Server.PathsOf(status.Volume),
        })],
        Clients = new ClientsReport
        {
            Connections = gateway.Server.Protocols?.OpenConnections ?? 0,
            Mounts = [.. (gateway.Server.Protocols?.Mount.Mounts.ToList() ?? []).Select(mount => $"{mount.Host}:{mount.Path}")],
        },
        Rates = _rates.Read(),
        ResidentBytes = Environment.WorkingSet,
        Certificates = ListCertificates(),
    };

    public IReadOnlyList<CertificateReport> ListCertificates() => CertificateReport.Of(trust, gateway.Time.GetUtcNow());

    public void Dispose() => _rates.Dispose();

    private static RateCounts Count(FileServer server, GatewayVolumes volumes)
    {
        var owned = volumes.Lifecycles.Select(lifecycle => lifecycle.Lifecycle.Owned?.Status).OfType<VolumeStatus>().ToList();
        return new RateCounts(
            server.Protocols?.Metrics.RpcRequestsTotal ?? 0,
            owned.Sum(status => status.ReadBytes),
            owned.Sum(status => status.WrittenBytes));
    }
}
