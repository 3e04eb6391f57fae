using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Gateway.Identity.Kerberos;
using Gateway.Network.Sockets.Tls;
using Gateway.Replication.Links;

namespace Gateway.Administration.Api.Transport;

/// <summary>A certificate for NFS over TLS, with its chain and its key.</summary>
internal sealed class NfsCertificate(string pem, DateTimeOffset from, DateTimeOffset until)
{
    private static readonly TimeSpan Life = TimeSpan.FromDays(365);

    public DateTimeOffset From => from;

    public DateTimeOffset Until => until;

    /// <summary>Throws what <see cref="ReloadedFiles{T}"/> expects.</summary>
    public static NfsCertificate Load(string file, string? keyFile)
    {
        // OpenSSL would ask at the terminal for the password of a key. This refuses such a key.
        var pem = $"{File.ReadAllText(file)}\n{(keyFile is null ? "" : File.ReadAllText(keyFile))}";
        using var parsed = X509Certificate2.CreateFromPem(pem, pem);
        var loaded = new NfsCertificate(pem, parsed.NotBefore, parsed.NotAfter);
        loaded.ToIdentity(null).Dispose();
        return loaded;
    }

    /// <param name="names">Host names and addresses.</param>
    public static NfsCertificate Make(ClusterSecret secret, IEnumerable<string> names, DateTimeOffset now)
    {
        var alternatives = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
        {
            if (IPAddress.TryParse(name, out var address)) alternatives.AddIpAddress(address);
            else if (Uri.CheckHostName(name) == UriHostNameType.Dns) alternatives.AddDnsName(name);
        }

        using var key = ClusterKey.Derive(secret, "nasgate NFS certificate");
        var request = new CertificateRequest("CN=Nasgate NFS", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(alternatives.Build());
        request.CertificateExtensions.Add(SelfMadeCertificate.ForServers());
        using var signed = DerivedAuthority.Nfs.Sign(secret, request, now.AddDays(-1), now + Life);
        return new NfsCertificate($"{signed.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n", now, now + Life);
    }

    /// <param name="authorities">PEM, for the certificates of clients.</param>
    /// <exception cref="IOException">OpenSSL refuses the certificate or the authorities.</exception>
    public TlsIdentity ToIdentity(string? authorities)
    {
        using var own = new MemoryFile(Encoding.UTF8.GetBytes(pem));
        using var trusted = authorities is null ? null : new MemoryFile(Encoding.UTF8.GetBytes(authorities));
        return TlsIdentity.Load(own.Path, trusted?.Path, authorities?.Contains("BEGIN X509 CRL", StringComparison.Ordinal) == true);
    }
}
