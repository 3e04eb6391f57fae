using System.Diagnostics.Metrics;
using Gateway.Replication.Links.Tls;

namespace Gateway.Telemetry.Metrics;

/// <summary>
/// Measures how long the certificate of this process is valid for its links. Nodes report their own certificates, because a gateway
/// only knows those from the time when its links were opened.
/// </summary>
internal sealed class CertificateMetrics : IDisposable
{
    public const string MeterName = "Nasgate.Certificates";

    private readonly Meter _meter = new(MeterName);

    /// <param name="certificate">The current certificate; null if links are not encrypted.</param>
    public CertificateMetrics(Func<CertificateTerm?> certificate, TimeProvider time) => _meter.CreateObservableGauge(
        "nasgate.certificate.expires",
        () => certificate() is { } term ? [Of(term, time.GetUtcNow())] : Array.Empty<Measurement<double>>(),
        "s",
        "Time until the link certificate expires; negative once it has expired");

    public void Dispose() => _meter.Dispose();

    private static Measurement<double> Of(CertificateTerm term, DateTimeOffset now) => new(
        (term.Expires - now).TotalSeconds,
        new("role", term.Identity.RoleName),
        new("name", term.Identity.Name));
}
