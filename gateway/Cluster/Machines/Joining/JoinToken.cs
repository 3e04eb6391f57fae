using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Gateway.Cluster.Machines.Joining;

/// <summary>
/// What <c>invite</c> prints: the hash of the cluster's authority, by which the new machine recognizes the cluster, and a secret, by which
/// the cluster recognizes the new machine. A checksum detects typing errors before anything is sent.
/// </summary>
internal sealed class JoinToken
{
    public const int SecretBytes = 16;

    private const string Prefix = "nasgate1-";
    private const int HashBytes = 16;
    private const int ChecksumBytes = 2;

    private readonly byte[] _bytes;

    private JoinToken(byte[] bytes) => _bytes = bytes;

    public ReadOnlyMemory<byte> Secret => _bytes.AsMemory(HashBytes, SecretBytes);

    /// <summary>In hex, which a double click selects as one word and which has no letters that look alike.</summary>
    public string Text => Prefix + Convert.ToHexStringLower([.. _bytes, .. ChecksumOf(_bytes)]);

    /// <param name="authority">Its certificate in PEM.</param>
    public static JoinToken Create(string authority)
    {
        using var certificate = X509Certificate2.CreateFromPem(authority);
        return new JoinToken([.. HashOf(certificate), .. RandomNumberGenerator.GetBytes(SecretBytes)]);
    }

    public static bool LooksLikeOne(string text) => text.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    /// <exception cref="OperationException">The text is not a token. The message does not repeat it.</exception>
    public static JoinToken Parse(string text)
    {
        text = text.Trim();
        if (!LooksLikeOne(text)) throw OperationException.Invalid($"the token must begin with {Prefix}: nasgate invite prints one");

        var digits = text[Prefix.Length..];
        var isWhole = digits.Length == 2 * (HashBytes + SecretBytes + ChecksumBytes) && digits.All(char.IsAsciiHexDigit);
        var bytes = isWhole ? Convert.FromHexString(digits) : [];
        return isWhole && ChecksumOf(bytes[..^ChecksumBytes]).AsSpan().SequenceEqual(bytes.AsSpan(^ChecksumBytes..))
            ? new JoinToken(bytes[..^ChecksumBytes])
            : throw OperationException.Invalid("the token is mistyped or incomplete: copy it again from the output of nasgate invite");
    }

    public bool Names(X509Certificate2 authority) => HashOf(authority).AsSpan().SequenceEqual(_bytes.AsSpan(0, HashBytes));

    private static byte[] HashOf(X509Certificate2 authority) => SHA256.HashData(authority.RawDataMemory.Span)[..HashBytes];

    private static byte[] ChecksumOf(byte[] bytes) => SHA256.HashData(bytes)[..ChecksumBytes];
}
