using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Administration.Api.Transport;

/// <summary>A certificate for the <see cref="ClusterKey"/>. It is kept in a file, because browsers remember an exception by it.</summary>
internal static class SelfMadeCertificate
{
    private static readonly TimeSpan RenewedBefore = TimeSpan.FromDays(30);

    /// <summary>Apple's systems refuse more than 825 days.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromDays(800);

    /// <param name="warn">Gets the reason if the file cannot be used. The certificate works without it.</param>
    /// <param name="names">Null for the self-signed certificate of loopback. Otherwise the <see cref="DerivedAuthority"/> signs.</param>
    public static X509Certificate2 Open(
        string file, ClusterSecret secret, DateTimeOffset now, Action<string> warn, ConsoleNames? names = null)
    {
        using var key = ClusterKey.Of(secret);
        try
        {
            using var kept = File.Exists(file) ? X509Certificate2.CreateFromPem(File.ReadAllText(file)) : null;
            if (kept is not null && IsCurrent(kept, names, now))
            {
                if (names is null ? Issuers.IsSelfSigned(kept) : IsIssued(kept, secret, now)) return kept.CopyWithPrivateKey(key);
                warn("its signature is not valid");
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            warn(error.Message);
        }

        var made = names is null ? Make(key, secret.Cluster, now) : Make(key, secret, names, now);
        try
        {
            File.WriteAllText(file, made.ExportCertificatePem());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            warn(error.Message);
        }

        return made;
    }

    public static bool IsCurrent(X509Certificate2 certificate, ConsoleNames? names, DateTimeOffset now) =>
        certificate.NotAfter - now > RenewedBefore && names?.AreIn(certificate) != false;

    public static X509EnhancedKeyUsageExtension ForServers() => new([new Oid("1.3.6.1.5.5.7.3.1", "serverAuth")], critical: false);

    private static bool IsIssued(X509Certificate2 certificate, ClusterSecret secret, DateTimeOffset now)
    {
        using var authority = X509Certificate2.CreateFromPem(DerivedAuthority.Console.Export(secret, now));
        return Issuers.HasIssued(authority, certificate);
    }

    private static X509Certificate2 Make(ECDsa key, ClusterSecret secret, ConsoleNames names, DateTimeOffset now)
    {
        var request = new CertificateRequest($"CN={names.Subject}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.ToExtension());
        request.CertificateExtensions.Add(ForServers());
        using var signed = DerivedAuthority.Console.Sign(secret, request, now.AddDays(-1), now + Life);
        return signed.CopyWithPrivateKey(key);
    }

    private static X509Certificate2 Make(ECDsa key, Guid cluster, DateTimeOffset now)
    {
        var request = new CertificateRequest($"CN=Nasgate {cluster}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(ClusterKey.ServerName);
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(ForServers());
        return request.CreateSelfSigned(now.AddDays(-1), now + Life);
    }
}
