using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Links.Tls;

/// <summary>Names a public key: the SHA-256 of its SubjectPublicKeyInfo, in hex. It stays the same when a certificate is renewed.</summary>
public static class KeyHash
{
    public static string Of(PublicKey key) => Convert.ToHexStringLower(SHA256.HashData(key.ExportSubjectPublicKeyInfo()));
}
