using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Gateway.Replication.Links;

namespace Gateway.Administration.Api.Access;

/// <summary>Signs identities with a key from the cluster's secret. So every gateway accepts the tokens of all others.</summary>
internal sealed class TokenSeal(ClusterSecret secret, TimeProvider time)
{
    /// <summary>The lifetime of a token for a single request. It allows for clock skew.</summary>
    public static readonly TimeSpan Brief = TimeSpan.FromMinutes(5);

    private const string Prefix = "nasgate_";

    private readonly byte[] _key = secret.DeriveKey("nasgate api tokens");

    public static string NewId() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(18));

    public string Seal(ApiIdentity identity)
    {
        var text = Prefix + Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(identity, ApiJson.Options));
        return $"{text}.{Sign(text)}";
    }

    public string SealBriefly(ApiIdentity identity) => Seal(identity with { Expires = time.GetUtcNow() + Brief });

    /// <summary>Null if the token belongs to another cluster, or has expired.</summary>
    public ApiIdentity? Open(string token)
    {
        if (token.Split('.', 2) is not [var text, var signature]) return null;
        if (!CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(Sign(text)), Encoding.UTF8.GetBytes(signature))) return null;

        var identity = JsonSerializer.Deserialize<ApiIdentity>(Base64Url.DecodeFromChars(text.AsSpan(Prefix.Length)), ApiJson.Options);
        return identity?.Expires > time.GetUtcNow() ? identity : null;
    }

    private string Sign(string text) => Base64Url.EncodeToString(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(text)));
}
