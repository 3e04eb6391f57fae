using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Gateway.Protocol.Smb2.Cryptography;

/// <summary>Signs and checks messages with one signing key (MS-SMB2 3.1.4.1, 3.1.5.1).</summary>
/// <remarks>
/// A message is one element of a compound, header and body up to the next element, padding included. Nothing is allocated per call.
/// Safe for use by many threads: messages of a session are signed at the same time.
/// </remarks>
public sealed class Smb2Signer : IDisposable
{
    private const int KeyBytes = 16;
    private const int HeaderBytes = 64;
    private const int FlagsOffset = 16;
    private const int SignatureOffset = 48;
    private const int SignatureBytes = 16;

    private const uint Signed = 0x8;

    private readonly byte[] _key;
    private readonly AesCmac? _cmac;

    public Smb2Signer(Smb2SigningAlgorithm algorithm, ReadOnlySpan<byte> key)
    {
        if (key.Length != KeyBytes) throw new ArgumentException("signing keys have 16 bytes", nameof(key));

        Algorithm = algorithm;
        _key = key.ToArray();
        if (algorithm == Smb2SigningAlgorithm.AesCmac) _cmac = new AesCmac(key);
        else if (algorithm != Smb2SigningAlgorithm.HmacSha256) throw new ArgumentOutOfRangeException(nameof(algorithm));
    }

    public Smb2SigningAlgorithm Algorithm { get; }

    /// <summary>Marks the message as signed and writes its signature.</summary>
    public void Sign(Span<byte> message)
    {
        var flags = message.Slice(FlagsOffset, sizeof(uint));
        BinaryPrimitives.WriteUInt32LittleEndian(flags, BinaryPrimitives.ReadUInt32LittleEndian(flags) | Signed);

        Span<byte> signature = stackalloc byte[SignatureBytes];
        Compute(message, signature);
        signature.CopyTo(message[SignatureOffset..]);
    }

    /// <summary>Whether the signature of the message is valid.</summary>
    /// <param name="message">The signature is taken out for the computation and put back.</param>
    public bool Verify(Span<byte> message)
    {
        if (message.Length < HeaderBytes) return false;

        var place = message.Slice(SignatureOffset, SignatureBytes);
        Span<byte> given = stackalloc byte[SignatureBytes];
        Span<byte> expected = stackalloc byte[SignatureBytes];
        place.CopyTo(given);
        Compute(message, expected);
        given.CopyTo(place);
        return CryptographicOperations.FixedTimeEquals(given, expected);
    }

    public void Dispose() => _cmac?.Dispose();

    private void Compute(Span<byte> message, Span<byte> signature)
    {
        message.Slice(SignatureOffset, SignatureBytes).Clear();
        if (_cmac is not null)
        {
            _cmac.Compute(message, signature);
            return;
        }

        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(_key, message, hash);
        hash[..SignatureBytes].CopyTo(signature);
    }
}
