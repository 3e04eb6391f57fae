using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Reports;

/// <summary>A certificate for links between gateways and nodes, or for the console, and when it expires.</summary>
internal sealed record CertificateReport
{
    /// <summary>What uses the certificate, such as "gateway" or "node".</summary>
    public required string Role { get; init; }

    /// <summary>The name of the gateway or node.</summary>
    public required string Name { get; init; }

    /// <summary>When the certificate expires.</summary>
    public required DateTimeOffset Expires { get; init; }

    /// <summary>The time until it expires. Negative if it has expired.</summary>
    public required double SecondsLeft { get; init; }

    /// <summary>
    /// "valid", "ending" (in the last 30 days, or in the last third if it is valid for less than 90 days) or "ended".
    /// </summary>
    public required string State { get; init; }

    /// <summary>The gateway's own certificate, then those of the nodes by name. Empty if links are not encrypted.</summary>
    public static IReadOnlyList<CertificateReport> Of(LinkTrust trust, DateTimeOffset now)
    {
        var nodes = trust.PeerCertificates.OrderBy(term => term.Identity.Name, StringComparer.Ordinal);
        return trust.Certificate is { } own ? [Of(own, now), .. nodes.Select(term => Of(term, now))] : [];
    }

    /// <summary>Reports the certificate as of the given time.</summary>
    public static CertificateReport Of(CertificateTerm term, DateTimeOffset now) =>
        Of(term.Identity.RoleName, term.Identity.Name, term.Begins, term.Expires, now);

    public static CertificateReport Of(string role, string name, DateTimeOffset begins, DateTimeOffset expires, DateTimeOffset now) => new()
    {
        Role = role,
        Name = name,
        Expires = expires,
        SecondsLeft = Math.Round((expires - now).TotalSeconds),
        State = expires <= now ? "ended" : CertificateTerm.IsNearEnd(begins, expires, now) ? "ending" : "valid",
    };
}
