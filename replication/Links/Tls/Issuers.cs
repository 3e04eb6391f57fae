using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Links.Tls;

/// <summary>Checks who has signed a certificate.</summary>
public static class Issuers
{
    private const string EcdsaWithSha256 = "1.2.840.10045.4.3.2";

    /// <summary>Whether the authority has issued the certificate. The time is not checked.</summary>
    public static bool HasIssued(X509Certificate2 authority, X509Certificate2 certificate)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        chain.ChainPolicy.CustomTrustStore.Add(authority);
        return chain.Build(certificate);
    }

    /// <summary>Whether a certificate has a valid signature of its own key, by ECDSA with SHA-256. A chain does not check that.</summary>
    public static bool IsSelfSigned(X509Certificate2 certificate)
    {
        try
        {
            // RFC 5280 §4.1.
            var parts = new AsnReader(certificate.RawDataMemory, AsnEncodingRules.DER).ReadSequence();
            var signed = parts.ReadEncodedValue();
            var algorithm = parts.ReadSequence().ReadObjectIdentifier();
            var signature = parts.ReadBitString(out var unusedBits);
            using var key = certificate.GetECDsaPublicKey();
            return algorithm == EcdsaWithSha256 && unusedBits == 0 && key is not null
                && key.VerifyData(signed.Span, signature, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        }
        catch (Exception error) when (error is AsnContentException or CryptographicException or PlatformNotSupportedException)
        {
            return false;
        }
    }
}
