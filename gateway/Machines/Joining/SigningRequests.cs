using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Machines.Joining;

/// <summary>The signing requests (PKCS #10) with which a new machine shows that it has its key.</summary>
internal static class SigningRequests
{
    public static byte[] Create(ECDsa key) =>
        new CertificateRequest("CN=Nasgate machine", key, HashAlgorithmName.SHA256).CreateSigningRequest();

    /// <exception cref="OperationException">The request is not signed by a key of the kind that machines use.</exception>
    public static PublicKey KeyOf(ReadOnlySpan<byte> request)
    {
        try
        {
            var key = CertificateRequest.LoadSigningRequest(request, HashAlgorithmName.SHA256, out _).PublicKey;
            using var curve = key.GetECDsaPublicKey();
            return curve?.KeySize == 256 ? key : throw new CryptographicException("the key is not ECDSA with 256 bits");
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            throw OperationException.Invalid($"the signing request is invalid: {error.Message}");
        }
    }
}
