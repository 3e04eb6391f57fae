using Gateway.Cluster.Reports;
using Gateway.Hosting;
using Gateway.Replication.Links;

namespace Gateway.Administration.Operations.Monitoring;

/// <summary>Reports the state of this gateway: volumes, clients, rates and certificates.</summary>
internal sealed class StatusOperations(LinkTrust trust, GatewayParts gateway) : IDisposable
{
    private readonly long _began = gateway.Time.GetTimestamp();
    private readonly ClientLoad _load = new(gateway);
    private readonly EncryptionSurvey _encryption = new(gateway);

    public StatusReport Get() => Describe(new VolumeReports(gateway).List());

    public IReadOnlyList<CertificateReport> ListCertificates() => CertificateReport.Of(trust, gateway.Time.GetUtcNow());

    /// <summary>Removes a stopped gateway from the status and the check of formats.</summary>
    public Task RemoveGatewayAsync(string name, CancellationToken cancellation) => gateway.Formats.ForgetGatewayAsync(name, cancellation);

    public void Dispose() => _load.Dispose();

    private StatusReport Describe(IReadOnlyList<VolumeReport> volumes) => new()
    {
        ClusterId = gateway.Secret.Cluster.ToString(),
        UptimeSeconds = Math.Round(gateway.Time.GetElapsedTime(_began).TotalSeconds, 1),
        Volumes = volumes,
        Clients = _load.Clients(),
        Rates = _load.Rates(),
        ResidentBytes = Environment.WorkingSet,
        Machine = gateway.Machines.View.Find(gateway.Options.Name)?.Name,
        Pod = gateway.Options.IsPod ? gateway.Options.Name : null,
        Certificates = ListCertificates(),
        Processes = gateway.Formats.Processes,
        EncryptionAtRest = _encryption.List(volumes),
        Loops = gateway.Loops.Reports,
    };
}
