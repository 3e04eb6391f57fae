using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links;

namespace Gateway.Administration.Api.Transport;

/// <summary>The TLS key that all gateways derive from the cluster's secret. A client that has the secret can verify it.</summary>
internal static class ClusterKey
{
    /// <summary>A client that asks for this name gets the cluster's key, even if the gateway was given another certificate.</summary>
    public const string ServerName = "cluster.nasgate.invalid";

    public static ECDsa Of(ClusterSecret secret) => Derive(secret, "nasgate api certificate");

    public static ECDsa Derive(ClusterSecret secret, string purpose)
    {
        // Without its highest bit the number is below the order of the curve.
        var number = secret.DeriveKey(purpose);
        number[0] &= 0x7F;
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = number });
    }

    /// <summary>SHA-256 of the public key, as browsers show it.</summary>
    public static string FingerprintOf(X509Certificate2 certificate) => Hash(certificate.PublicKey.ExportSubjectPublicKeyInfo());

    public static string FingerprintOf(ClusterSecret secret)
    {
        using var key = Of(secret);
        return Hash(key.ExportSubjectPublicKeyInfo());
    }

    /// <summary>A client that talks only to gateways of this cluster. It has no time limit beyond that for connecting.</summary>
    public static HttpClient Connect(ClusterSecret secret) => Connect(FingerprintOf(secret), _ => { });

    /// <summary>The same for a client that has only the fingerprint of the key.</summary>
    public static HttpClient Connect(string fingerprint, Action<SocketsHttpHandler> adjust)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = TimeSpan.FromSeconds(30),
            SslOptions = new SslClientAuthenticationOptions
            {
                // Only the key counts, so no chain is needed.
                CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, DisableCertificateDownloads = true },
                RemoteCertificateValidationCallback = (_, shown, _, _) => shown is X509Certificate2 one
                    && FingerprintOf(one) == fingerprint,
            },
        };
        adjust(handler);
        return new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan, DefaultRequestHeaders = { Host = ServerName } };
    }

    private static string Hash(byte[] key) => Convert.ToHexStringLower(SHA256.HashData(key));
}
