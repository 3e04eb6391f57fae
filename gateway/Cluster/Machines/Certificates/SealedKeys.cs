using System.Security.Cryptography;
using Gateway.Replication.Links;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>Encrypts the key of the authority under the cluster's secret. Both forms are PKCS #8 in PEM.</summary>
internal static class SealedKeys
{
    /// <summary>The password is a key of 256 bits, which iterations would not strengthen.</summary>
    private static readonly PbeParameters Sealing = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1);

    public static string Seal(string plain, ClusterSecret secret)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(plain);
        return key.ExportEncryptedPkcs8PrivateKeyPem(PasswordOf(secret), Sealing);
    }

    /// <exception cref="CertificateException">The key was sealed under another secret, or is damaged.</exception>
    public static string Open(string sealedKey, ClusterSecret secret)
    {
        try
        {
            using var key = ECDsa.Create();
            key.ImportFromEncryptedPem(sealedKey, PasswordOf(secret));
            return key.ExportPkcs8PrivateKeyPem();
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new CertificateException("the cluster's secret does not open the key of the certificate authority", error);
        }
    }

    private static string PasswordOf(ClusterSecret secret) => Convert.ToHexString(secret.DeriveKey("nasgate machine authority"));
}
