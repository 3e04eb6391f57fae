using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Links.Tls;

/// <summary>Extended key usages (RFC 5280 §4.2.1.12). Gateways are clients. Nodes are servers, and clients of each other.</summary>
public static class LinkUsage
{
    internal static readonly Oid Server = new("1.3.6.1.5.5.7.3.1");
    internal static readonly Oid Client = new("1.3.6.1.5.5.7.3.2");

    public static X509Extension Of(LinkRole role) =>
        new X509EnhancedKeyUsageExtension(role == LinkRole.Node ? [Server, Client] : [Client], critical: true);

    /// <summary>False for the certificates that earlier versions issued to nodes.</summary>
    public static bool AllowsClient(X509Certificate2 certificate) => certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
        .All(extension => extension.EnhancedKeyUsages.Cast<Oid>().Any(usage => usage.Value == Client.Value));
}
