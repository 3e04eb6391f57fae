using System.Security.Cryptography;
using System.Text;
using Gateway.Protocol.Ntlm;
using Gateway.Replication.Links;

namespace Gateway.Identity.Users;

/// <summary>
/// Seals the NT hashes of passwords with a key that is derived from the cluster's secret. NTLM accepts the hash instead of the
/// password. So a copy of the control plane alone, such as a backup, must not reveal it.
/// </summary>
/// <remarks>Any thread.</remarks>
internal sealed class UserSecrets(ClusterSecret secret, string purpose = "nasgate user secrets", int plainBytes = NtHash.Bytes)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly ClusterSecret _cluster = secret;
    private readonly byte[] _key = secret.DeriveKey(purpose);

    private int SealedBytes => NonceBytes + plainBytes + TagBytes;

    /// <summary>Seals the keys of second factors in the same way.</summary>
    public static UserSecrets OfFactors(ClusterSecret secret) => new(secret, "nasgate second factors", SecondFactors.KeyBytes);

    /// <summary>Seals keys or a password of the cluster's account in its domain.</summary>
    public byte[] SealForDomain(ReadOnlySpan<byte> plain) => OfDomain(plain.Length).Seal("", plain);

    /// <summary>Null if the value was sealed with another cluster's secret, or changed.</summary>
    public byte[]? OpenForDomain(ReadOnlySpan<byte> value)
    {
        var plain = new byte[Math.Max(0, value.Length - NonceBytes - TagBytes)];
        return OfDomain(plain.Length).TryOpen("", value, plain) ? plain : null;
    }

    public byte[] SealPassword(string user, string password)
    {
        var hash = NtHash.Of(password);
        var secret = Seal(user, hash);
        CryptographicOperations.ZeroMemory(hash);
        return secret;
    }

    public bool IsPassword(string user, ReadOnlySpan<byte> secret, string password)
    {
        Span<byte> hash = stackalloc byte[NtHash.Bytes];
        return TryOpen(user, secret, hash) && CryptographicOperations.FixedTimeEquals(hash, NtHash.Of(password));
    }

    /// <summary>Creates a secret that no password matches.</summary>
    public byte[] SealRandom(string user) => Seal(user, RandomNumberGenerator.GetBytes(NtHash.Bytes));

    /// <param name="user">The secret is bound to this name, so it does not open in another user's record.</param>
    public byte[] Seal(string user, ReadOnlySpan<byte> plain)
    {
        var result = new byte[SealedBytes];
        RandomNumberGenerator.Fill(result.AsSpan(0, NonceBytes));
        using var gcm = new AesGcm(_key, TagBytes);
        gcm.Encrypt(
            result.AsSpan(0, NonceBytes), plain, result.AsSpan(NonceBytes, plainBytes), result.AsSpan(^TagBytes..), Bound(user));
        return result;
    }

    /// <summary>Returns false if the secret was sealed with another cluster's secret, or changed.</summary>
    public bool TryOpen(string user, ReadOnlySpan<byte> secret, Span<byte> plain)
    {
        if (secret.Length != SealedBytes) return false;

        using var gcm = new AesGcm(_key, TagBytes);
        try
        {
            gcm.Decrypt(
                secret[..NonceBytes], secret.Slice(NonceBytes, plainBytes), secret[^TagBytes..], plain[..plainBytes], Bound(user));
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    private UserSecrets OfDomain(int bytes) => new(_cluster, "nasgate domain secrets", bytes);

    /// <summary>
    /// Changes only ASCII letters to capitals, because other runtimes may know other capitals. The result must not change, or
    /// stored secrets would no longer open.
    /// </summary>
    private static byte[] Bound(string user)
    {
        var name = Encoding.UTF8.GetBytes(user);
        Ascii.ToUpperInPlace(name, out _);
        return name;
    }
}
