using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Links.Tls;

/// <summary>The certificate of this process and its trusted authorities, as they were read at one moment.</summary>
/// <remarks>Immutable. Replaced as a whole: links that are being opened go on with what they began with.</remarks>
internal sealed class LinkCertificates
{
    private readonly X509Certificate2Collection _authorities;

    private LinkCertificates(
        LinkIdentity own, X509Certificate2 certificate, X509Certificate2Collection others, X509Certificate2Collection authorities)
    {
        _authorities = authorities;
        Term = CertificateTerm.Of(own, certificate);
        MayConnect = LinkUsage.AllowsClient(certificate);
        Context = SslStreamCertificateContext.Create(certificate, others, offline: true);
    }

    public LinkIdentity Own => Term.Identity;

    /// <summary>For how long our own is valid.</summary>
    public CertificateTerm Term { get; }

    public bool MayConnect { get; }

    /// <summary>What is shown to the peer.</summary>
    public SslStreamCertificateContext Context { get; }

    /// <exception cref="CertificateException">
    /// They are not certificates, do not match, or peers with the same authorities would not trust them.
    /// </exception>
    public static LinkCertificates Of(LinkFiles files, LinkFileTexts texts, DateTimeOffset now)
    {
        var authorities = Import(files.Authorities, texts.Authorities);
        var all = Import(files.Certificate, texts.Certificate);
        var certificate = Join(files, texts);
        var own = LinkIdentity.TryRead(certificate)
            ?? throw new CertificateException($"{files.Certificate}: the certificate does not name a node or gateway");
        var made = Assemble(files, own, certificate, all, authorities);
        var cause = own.Role == LinkRole.Authority
            ? "it is the certificate of a certificate authority"
            : made.WhyRefused(certificate, all, own.Role, own.Name, now);
        return cause is null ? made : throw new CertificateException($"{files.Certificate}: {cause}");
    }

    /// <summary>Why a peer's certificate is not trusted; null when it is.</summary>
    /// <param name="peer">The certificate.</param>
    /// <param name="others">What else the peer showed.</param>
    /// <param name="role">What the peer must be; null for a client, which is a gateway or a node.</param>
    /// <param name="name">Its name; any when null.</param>
    /// <param name="now">The time of the check.</param>
    public string? WhyRefused(X509Certificate2 peer, X509Certificate2Collection others, LinkRole? role, string? name, DateTimeOffset now)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy = PolicyFor(role, now);
        chain.ChainPolicy.ExtraStore.AddRange(others);
        try
        {
            if (!chain.Build(peer)) return Describe(chain, peer, now);
        }
        catch (CryptographicException error)
        {
            return $"it cannot be checked: {error.Message}";
        }
        finally
        {
            foreach (var element in chain.ChainElements) element.Certificate.Dispose();
        }

        if (LinkIdentity.TryRead(peer) is not { } identity) return "it names no node or gateway";
        if (identity.Cluster != Own.Cluster) return $"it belongs to another cluster, {identity}";
        if (role is null ? identity.Role == LinkRole.Authority : identity.Role != role)
            return $"it is for {identity}, which is not a {(role == LinkRole.Node ? "node" : "gateway")}";
        return name is not null && identity.Name != name ? $"it is for {identity}, not for {name}" : null;
    }

    /// <summary>
    /// Only the cluster's authorities, not the system's; nothing is fetched, for a link must not depend on a web server.
    /// </summary>
    public X509ChainPolicy PolicyFor(LinkRole? peer, DateTimeOffset now)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationTime = now.UtcDateTime,
        };
        policy.CustomTrustStore.AddRange(_authorities);
        policy.ApplicationPolicy.Add(peer == LinkRole.Node ? LinkUsage.Server : LinkUsage.Client);
        return policy;
    }

    // The chain engine's messages are of little help for the two common causes.
    private static string Describe(X509Chain chain, X509Certificate2 peer, DateTimeOffset now)
    {
        var status = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        if ((status & (X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain)) != 0)
            return "it was not issued by a certificate authority of this cluster";
        if (peer.NotAfter.ToUniversalTime() < now.UtcDateTime) return $"it expired at {peer.NotAfter.ToUniversalTime():u}";
        return peer.NotBefore.ToUniversalTime() > now.UtcDateTime
            ? $"it is not valid before {peer.NotBefore.ToUniversalTime():u}; check the clocks of the machines"
            : $"it is not valid: {status}";
    }

    private static X509Certificate2Collection Import(string file, string text)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(text);
        }
        catch (CryptographicException error)
        {
            throw new CertificateException($"{file}: {error.Message}", error);
        }

        return certificates.Count > 0 ? certificates : throw new CertificateException($"{file}: the file contains no certificate");
    }

    private static LinkCertificates Assemble(
        LinkFiles files,
        LinkIdentity own,
        X509Certificate2 certificate,
        X509Certificate2Collection all,
        X509Certificate2Collection authorities)
    {
        try
        {
            return new LinkCertificates(own, certificate, all, authorities);
        }
        catch (CryptographicException error)
        {
            throw new CertificateException($"{files.Certificate}: {error.Message}", error);
        }
    }

    private static X509Certificate2 Join(LinkFiles files, LinkFileTexts texts)
    {
        try
        {
            return X509Certificate2.CreateFromPem(texts.Certificate, texts.Key);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new CertificateException($"{files.Certificate} and {files.Key} do not match: {error.Message}", error);
        }
    }
}
