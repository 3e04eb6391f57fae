using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Gateway.Tests.Identity.Kerberos;

/// <summary>aes256-cts-hmac-sha1-96 (RFC 3962), as far as a KDC needs it for a ticket.</summary>
internal static class TestCipher
{
    // The n-folded constants of RFC 3961 5.3: Ke and Ki of key usage 2, and Kc of key usage 17.
    private const string TicketEncryption = "b5b0582c14b6500aad56ab55aa80556a";
    private const string TicketIntegrity = "62dc6e371a63a80958ac562b15404ac5";
    private const string PacChecksum = "1ddb6db6d324cc488843a1d0e642343a";

    public static byte[] EncryptTicket(byte[] key, byte[] ticket)
    {
        byte[] plain = [.. RandomNumberGenerator.GetBytes(16), .. ticket];
        var blocks = Cbc(Derive(key, TicketEncryption), plain);
        byte[] swapped = [.. blocks[..^32], .. blocks[^16..], .. blocks[^32..^16]];
        return [.. swapped[..plain.Length], .. Mac(key, TicketIntegrity, plain)];
    }

    public static byte[] SignPac(byte[] key, byte[] pac) => Mac(key, PacChecksum, pac);

    [SuppressMessage("Security", "CA5350", Justification = "The encryption type prescribes it.")]
    private static byte[] Mac(byte[] key, string constant, byte[] message) => HMACSHA1.HashData(Derive(key, constant), message)[..12];

    private static byte[] Derive(byte[] key, string constant) => Cbc(key, [.. Convert.FromHexString(constant), .. new byte[16]]);

    private static byte[] Cbc(byte[] key, byte[] plain)
    {
        using var aes = Aes.Create();
        aes.Key = key;
        return aes.EncryptCbc(plain, new byte[16], PaddingMode.Zeros);
    }
}
