using System.Security.Cryptography;
using System.Text;

namespace Gateway.Administration.Api.Access;

/// <summary>Codes that stand for an identity once. They can be part of a link, where a token must not be. Any thread.</summary>
internal sealed class OneTimeCodes(TimeSpan life, TimeProvider time)
{
    private const int CodesMax = 256;

    private readonly OrderedDictionary<string, (ApiIdentity Identity, long Made)> _codes = [];

    /// <param name="purpose">The code is valid only with the same text.</param>
    public string Make(ApiIdentity identity, string purpose = "")
    {
        var code = TokenSeal.NewId();
        lock (_codes)
        {
            if (_codes.Count == CodesMax) _codes.RemoveAt(0);
            _codes.Add(KeyOf(code, purpose), (identity, time.GetTimestamp()));
        }

        return code;
    }

    public ApiIdentity? Take(string code, string purpose = "")
    {
        lock (_codes)
            return _codes.Remove(KeyOf(code, purpose), out var found) && time.GetElapsedTime(found.Made) < life ? found.Identity : null;
    }

    // Hashed, so that the time of a look-up says nothing about the codes.
    private static string KeyOf(string code, string purpose) =>
        Convert.ToHexString(HMACSHA256.HashData(Encoding.UTF8.GetBytes(code), Encoding.UTF8.GetBytes(purpose)));
}
