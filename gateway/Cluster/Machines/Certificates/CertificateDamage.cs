using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Gateway.Replication.Links.Tls;

namespace Gateway.Cluster.Machines.Certificates;

/// <summary>
/// Finds a damaged key or certificate of a machine. Most still parse, and then etcd and every TLS connection fail for other reasons.
/// </summary>
internal static class CertificateDamage
{
    /// <summary>Returns the first damaged file; null if there is none.</summary>
    /// <param name="key">The <see cref="MachineRecord.Key"/> of this machine.</param>
    /// <param name="certificates">The files of its certificates.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public static string? Find(MachineDirectory directory, string key, IEnumerable<string> certificates)
    {
        if (!Holds(directory.KeyFile, pem => IsKey(pem, key))) return directory.KeyFile;
        if (!Holds(directory.AuthorityFile, IsSelfSigned)) return directory.AuthorityFile;
        return certificates.FirstOrDefault(file => !IsIssued(directory, file));
    }

    /// <summary>Whether the file has an intact certificate of the machine's authority.</summary>
    /// <inheritdoc cref="Find" path="/exception"/>
    public static bool IsIssued(MachineDirectory directory, string file) => Holds(file, pem =>
    {
        using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(directory.AuthorityFile));
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return Issuers.HasIssued(authority, certificate);
    });

    private static bool Holds(string file, Func<string, bool> isValid)
    {
        var pem = File.ReadAllText(file).Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\n');
        try
        {
            return IsStrict(pem) && isValid(pem);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            return false;
        }
    }

    // etcd refuses some white space that .NET accepts.
    private static bool IsStrict(string pem) => PemEncoding.TryFind(pem, out var fields)
        && pem == PemEncoding.WriteString(pem[fields.Label], Convert.FromBase64String(pem[fields.Base64Data]));

    private static bool IsKey(string pem, string hash)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return KeyHash.Of(new PublicKey(key)) == hash
            && key.VerifyData("key"u8, key.SignData("key"u8, HashAlgorithmName.SHA256), HashAlgorithmName.SHA256);
    }

    private static bool IsSelfSigned(string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return Issuers.IsSelfSigned(certificate);
    }
}
