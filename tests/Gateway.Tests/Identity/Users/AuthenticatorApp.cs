using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Gateway.Tests.Identity.Users;

/// <summary>Computes one-time codes by RFC 6238, without the product's library.</summary>
internal static class AuthenticatorApp
{
    /// <param name="steps">How many periods of 30 seconds the phone's clock is ahead.</param>
    public static string CodeOf(string key, int steps = 0) => CodeOf(key, TimeProvider.System.GetUtcNow().AddSeconds(30 * steps));

    [SuppressMessage("Security", "CA5350", Justification = "The algorithm of RFC 6238.")]
    public static string CodeOf(string key, DateTimeOffset time)
    {
        var bits = string.Concat(key.Select(letter => $"{"ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".IndexOf(letter):B5}"));
        var counter = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(counter, time.ToUnixTimeSeconds() / 30);
        var hash = HMACSHA1.HashData(bits.Chunk(8).Select(one => Convert.ToByte(new string(one), 2)).ToArray(), counter);
        return $"{(BinaryPrimitives.ReadInt32BigEndian(hash.AsSpan(hash[^1] & 15)) & int.MaxValue) % 1_000_000:D6}";
    }
}
