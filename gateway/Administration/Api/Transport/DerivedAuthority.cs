using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links;

namespace Gateway.Administration.Api.Transport;

/// <summary>A certificate that people import, and that signs those of all gateways. Its key is derived from the cluster's secret.</summary>
internal sealed class DerivedAuthority(string use, bool isConstrained)
{
    private static readonly TimeSpan Life = TimeSpan.FromDays(20 * 365);

    /// <summary>Its <see cref="NameConstraints"/> keep it from vouching for a site on the internet (ADR 44).</summary>
    public static DerivedAuthority Console { get; } = new("console", isConstrained: true);

    /// <summary>Vouches for any name, so it belongs only in the trust store of an NFS client.</summary>
    public static DerivedAuthority Nfs { get; } = new("NFS", isConstrained: false);

    /// <summary>As PEM. Each call makes another certificate with the same name and key, so any of them will do.</summary>
    public string Export(ClusterSecret secret, DateTimeOffset now)
    {
        using var key = KeyOf(secret);
        var request = new CertificateRequest(NameOf(secret), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, hasPathLengthConstraint: true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(SelfMadeCertificate.ForServers());
        if (isConstrained) request.CertificateExtensions.Add(NameConstraints.ToExtension());
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now + Life);
        return certificate.ExportCertificatePem() + "\n";
    }

    /// <summary>Returns the certificate without a private key.</summary>
    public X509Certificate2 Sign(ClusterSecret secret, CertificateRequest request, DateTimeOffset from, DateTimeOffset until)
    {
        using var key = KeyOf(secret);
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(
            new X509SubjectKeyIdentifierExtension(signer.PublicKey, critical: false)));
        return request.Create(NameOf(secret), signer, from, until, [1, .. RandomNumberGenerator.GetBytes(15)]);
    }

    private ECDsa KeyOf(ClusterSecret secret) => ClusterKey.Derive(secret, $"nasgate {use} authority");

    private X500DistinguishedName NameOf(ClusterSecret secret) => new($"CN=Nasgate {use} {secret.Cluster}");
}
