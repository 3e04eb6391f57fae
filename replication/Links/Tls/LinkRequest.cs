using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Links.Tls;

/// <summary>What certificates say, before they are signed (RFC 5280 §4.2).</summary>
internal static class LinkRequest
{
    /// <summary>It signs certificates of holders, and no further authorities.</summary>
    public static CertificateRequest OfAuthority(LinkIdentity identity, ECDsa key)
    {
        var request = WithIdentity(new CertificateRequest(SubjectOf(identity), key, HashAlgorithmName.SHA256), identity);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        return request;
    }

    public static CertificateRequest OfHolder(LinkIdentity identity, PublicKey key)
    {
        var request = WithIdentity(new CertificateRequest(SubjectOf(identity), key, HashAlgorithmName.SHA256), identity);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(LinkUsage.Of(identity.Role));
        return request;
    }

    private static X500DistinguishedName SubjectOf(LinkIdentity identity)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddOrganizationName($"Nasgate cluster {identity.Cluster:D}");
        subject.AddOrganizationalUnitName(identity.Role.ToString());
        subject.AddCommonName(identity.Name);
        return subject.Build();
    }

    private static CertificateRequest WithIdentity(CertificateRequest request, LinkIdentity identity)
    {
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        request.CertificateExtensions.Add(identity.ToExtension());
        return request;
    }
}
