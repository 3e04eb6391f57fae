using System.Buffers;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Gateway.Replication.Backups;

/// <summary>The key of all backups of a cluster: 256 random bits. Its text has a checksum, so that a typing error shows at once.</summary>
public sealed class RecoveryKey
{
    public const int Bytes = 32;
    private const int ChecksumBytes = 4;
    private const int GroupDigits = 6;

    private readonly byte[] _key;

    public RecoveryKey(ReadOnlySpan<byte> key)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(key.Length, Bytes, nameof(key));
        _key = key.ToArray();
    }

    public static RecoveryKey Create() => new(RandomNumberGenerator.GetBytes(Bytes));

    /// <summary>Ignores case, dashes, quotes, white space and invisible marks, and takes O for 0, and I and L for 1.</summary>
    /// <exception cref="BackupException">It is not a key.</exception>
    public static RecoveryKey Parse(string text)
    {
        var digits = string.Concat(text.ToUpperInvariant().Where(letter => !IsFiller(letter)))
            .Replace('O', '0').Replace('I', '1').Replace('L', '1');
        Span<byte> bytes = stackalloc byte[Bytes + ChecksumBytes];
        if (digits.Length != 2 * bytes.Length || Convert.FromHexString(digits, bytes, out _, out _) != OperationStatus.Done)
            throw new BackupException(BackupFault.WrongKey, "this is not a recovery key: give only its 12 groups of 6 digits or letters");
        return CryptographicOperations.FixedTimeEquals(bytes[Bytes..], ChecksumOf(bytes[..Bytes]))
            ? new RecoveryKey(bytes[..Bytes])
            : throw new BackupException(BackupFault.WrongKey, "the recovery key has a typing error: its checksum does not match");
    }

    /// <summary>For the user. It is not <c>ToString</c>, so that no log prints it by mistake.</summary>
    public string Reveal() =>
        string.Join('-', Convert.ToHexString([.. _key, .. ChecksumOf(_key)]).Chunk(GroupDigits).Select(group => new string(group)));

    /// <summary>A key of 32 bytes for one object, by HKDF-SHA256.</summary>
    internal byte[] Derive(string name) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, _key, Bytes, "nasgate backup"u8.ToArray(), Encoding.UTF8.GetBytes(name));

    // Editors begin a file with a byte order mark, and word processors replace hyphens and quotes.
    private static bool IsFiller(char letter) =>
        char.IsWhiteSpace(letter) || letter is '"' or '\'' or '`'
        || char.GetUnicodeCategory(letter) is UnicodeCategory.DashPunctuation or UnicodeCategory.Format
            or UnicodeCategory.InitialQuotePunctuation or UnicodeCategory.FinalQuotePunctuation;

    private static byte[] ChecksumOf(ReadOnlySpan<byte> key) => SHA256.HashData(key)[..ChecksumBytes];
}
