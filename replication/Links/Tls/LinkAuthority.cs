using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Links.Tls;

/// <summary>
/// The authority of one cluster: issues the certificates of its nodes and gateways. Keys are ECDSA P-256, signatures
/// SHA-256.
/// </summary>
public sealed class LinkAuthority : IDisposable
{
    /// <summary>Serial numbers are random, positive and of 16 bytes (RFC 5280 §4.1.2.2 allows 20).</summary>
    private const int SerialBytes = 16;

    /// <summary>A certificate begins a while ago: the clocks of machines differ.</summary>
    private static readonly TimeSpan ClockDifferenceMax = TimeSpan.FromHours(1);

    private readonly X509Certificate2 _certificate;

    private LinkAuthority(X509Certificate2 certificate, Guid cluster) => (_certificate, Cluster) = (certificate, cluster);

    public Guid Cluster { get; }

    public DateTimeOffset Expires => _certificate.NotAfter.ToUniversalTime();

    public DateTimeOffset Begins => _certificate.NotBefore.ToUniversalTime();

    /// <summary>Certificates begin with the authority, so that they are valid now also if the signer's clock is ahead.</summary>
    public bool Backdates { get; set; }

    /// <summary>The public certificate, which every peer that trusts this authority needs.</summary>
    public string CertificatePem => _certificate.ExportCertificatePem() + "\n";

    /// <param name="cluster">Its cluster.</param>
    /// <param name="now">When it begins.</param>
    /// <param name="life">How long it can issue.</param>
    public static LinkAuthority Make(Guid cluster, DateTimeOffset now, TimeSpan life)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        // Two authorities that follow each other must not have one name: chains are searched by it.
        var identity = new LinkIdentity(cluster, LinkRole.Authority, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8)));
        var request = LinkRequest.OfAuthority(identity, key);
        return new LinkAuthority(request.CreateSelfSigned(now - ClockDifferenceMax, now + life), cluster);
    }

    /// <summary>The authority that a private key belongs to.</summary>
    /// <param name="certificatesPem">Its certificate, among those of its predecessors.</param>
    /// <param name="keyPem">The key.</param>
    /// <exception cref="CertificateException">It is not among them, or they are not valid certificates or keys.</exception>
    public static LinkAuthority Read(string certificatesPem, string keyPem)
    {
        try
        {
            using var key = ECDsa.Create();
            key.ImportFromPem(keyPem);
            var point = key.ExportSubjectPublicKeyInfo();
            var certificates = new X509Certificate2Collection();
            certificates.ImportFromPem(certificatesPem);
            foreach (var certificate in certificates)
            {
                if (!certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(point)) continue;
                if (LinkIdentity.TryRead(certificate) is not { Role: LinkRole.Authority } identity) continue;
                return new LinkAuthority(certificate.CopyWithPrivateKey(key), identity.Cluster);
            }
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new CertificateException(error.Message, error);
        }

        throw new CertificateException("the key does not belong to any certificate authority in the file");
    }

    /// <summary>The private key, PKCS #8.</summary>
    public string ExportKeyPem()
    {
        using var key = _certificate.GetECDsaPrivateKey()!;
        return key.ExportPkcs8PrivateKeyPem() + "\n";
    }

    /// <summary>Issues a certificate with a new key; it expires with the authority at the latest.</summary>
    /// <param name="role">A node or a gateway.</param>
    /// <param name="name">The id it is started with.</param>
    /// <param name="now">When it begins.</param>
    /// <param name="life">How long it is to be valid.</param>
    /// <exception cref="ArgumentException">The name is not valid in a certificate.</exception>
    /// <exception cref="CertificateException">The authority has expired.</exception>
    public IssuedCertificate Issue(LinkRole role, string name, DateTimeOffset now, TimeSpan life)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = Issue(role, name, new PublicKey(key), now, life);
        return new IssuedCertificate(
            certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n", EndOf(now, life));
    }

    /// <summary>Issues a certificate for a key that stays with its holder.</summary>
    /// <inheritdoc cref="Issue(LinkRole, string, DateTimeOffset, TimeSpan)"/>
    public X509Certificate2 Issue(LinkRole role, string name, PublicKey key, DateTimeOffset now, TimeSpan life) =>
        role == LinkRole.Authority || !LinkIdentity.IsName(name)
            ? throw new ArgumentException($"'{name}' is not a valid name.", nameof(name))
            : Sign(LinkRequest.OfHolder(new LinkIdentity(Cluster, role, name), key), now, life);

    /// <summary>Signs what the request says, unchecked. The certificate expires with the authority at the latest.</summary>
    /// <exception cref="CertificateException">The authority has expired.</exception>
    public X509Certificate2 Sign(CertificateRequest request, DateTimeOffset now, TimeSpan life)
    {
        if (now >= Expires) throw new CertificateException($"the certificate authority expired at {Expires:u}");

        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(_certificate, true, false));
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        serial[0] = (byte)(serial[0] & 0x7f | 0x40);
        var begin = Backdates ? Begins : Later(now - ClockDifferenceMax, Begins);
        return request.Create(_certificate, begin, EndOf(now, life), serial);
    }

    /// <summary>Signs a certificate revocation list (RFC 5280 §5), which is valid for as long as the authority.</summary>
    /// <param name="number">Higher than that of every earlier list.</param>
    /// <returns>The list in DER.</returns>
    public byte[] SignRevocations(IEnumerable<byte[]> serials, long number, DateTimeOffset now)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var serial in serials) list.AddEntry(serial, now);
        return list.Build(_certificate, number, Later(Expires, now), HashAlgorithmName.SHA256, thisUpdate: now - ClockDifferenceMax);
    }

    /// <summary>True for a certificate that this authority, and not one before it, has issued.</summary>
    /// <exception cref="CertificateException">It is not a certificate.</exception>
    public bool HasIssued(string certificatePem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(certificatePem);
            return Issuers.HasIssued(_certificate, certificate);
        }
        catch (CryptographicException error)
        {
            throw new CertificateException(error.Message, error);
        }
    }

    public void Dispose() => _certificate.Dispose();

    private DateTimeOffset EndOf(DateTimeOffset now, TimeSpan life) => now + life < Expires ? now + life : Expires;

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;
}

/// <summary>A certificate and its private key.</summary>
/// <param name="CertificatePem">The certificate.</param>
/// <param name="KeyPem">Its key, PKCS #8.</param>
/// <param name="Expires">When it expires.</param>
public sealed record IssuedCertificate(string CertificatePem, string KeyPem, DateTimeOffset Expires)
{
    // The compiler would print the key.
    public override string ToString() => $"a certificate valid until {Expires:u}";
}
