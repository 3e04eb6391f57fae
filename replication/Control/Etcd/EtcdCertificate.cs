using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Replication.Control.Etcd;

/// <summary>
/// A client certificate that is renewed in its file. The last one stays in use while the file cannot be read, so that a machine whose
/// disk has failed can still say so.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class EtcdCertificate(EtcdOptions options)
{
    private volatile X509Certificate2? _last;

    /// <exception cref="IOException">The file has never been read.</exception>
    /// <exception cref="CryptographicException">It has no certificate, or the key does not match.</exception>
    public X509Certificate2 Read()
    {
        try
        {
            return _last = X509Certificate2.CreateFromPemFile(options.CertificateFile!, options.KeyFile);
        }
        catch (IOException) when (_last is { } last)
        {
            return last;
        }
    }

    /// <summary>Connections can outlast a certificate, so it is also read between them.</summary>
    public void Refresh()
    {
        try
        {
            Read();
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            // The next connection fails with this error.
        }
    }
}
