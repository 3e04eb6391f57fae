using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>The signing requests (PKCS #10) with which a machine shows that it has its key.</summary>
internal static class SigningRequests
{
    public static byte[] Create(ECDsa key) =>
        new CertificateRequest("CN=Nasgate machine", key, HashAlgorithmName.SHA256).CreateSigningRequest();

    /// <summary>A request that is good only for a move to this address.</summary>
    public static byte[] Create(ECDsa key, IPAddress address) =>
        new CertificateRequest(SubjectOf(address), key, HashAlgorithmName.SHA256).CreateSigningRequest();

    /// <exception cref="OperationException">The request is not signed by a key of the kind that machines use.</exception>
    public static PublicKey KeyOf(ReadOnlySpan<byte> request) => Load(request).PublicKey;

    /// <exception cref="OperationException">The request is invalid, or was not signed for this address.</exception>
    public static PublicKey KeyOf(ReadOnlySpan<byte> request, IPAddress address) =>
        Load(request) is var loaded && loaded.SubjectName.Name == SubjectOf(address).Name
            ? loaded.PublicKey
            : throw OperationException.Invalid($"the request is not signed for {address}: use the same version of nasgate on all machines");

    private static X500DistinguishedName SubjectOf(IPAddress address)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName($"Nasgate machine at {address}");
        return subject.Build();
    }

    private static CertificateRequest Load(ReadOnlySpan<byte> request)
    {
        try
        {
            var loaded = CertificateRequest.LoadSigningRequest(request, HashAlgorithmName.SHA256, out _);
            using var curve = loaded.PublicKey.GetECDsaPublicKey();
            return curve?.KeySize == 256 ? loaded : throw new CryptographicException("the key is not ECDSA with 256 bits");
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            throw OperationException.Invalid($"the signing request is invalid: {error.Message}");
        }
    }
}
