using System.Security.Cryptography;
using System.Text;

namespace Gateway.Replication.Checksums;

/// <summary>A checksum as the first member of a JSON object. Without it, a flipped bit can give another valid name or number.</summary>
public static class JsonChecksum
{
    private const string Start = "{\"checksum\":\"";
    private const string End = "\",";

    private static readonly int PrefixLength = Prefix("").Length;

    /// <param name="json">An object with at least one member.</param>
    public static string Add(string json) => Prefix(json[1..]);

    /// <summary>Also true for text without a checksum, as earlier versions write it.</summary>
    public static bool IsIntact(string text) => !text.StartsWith(Start, StringComparison.Ordinal) || Matches(text);

    public static bool Matches(string text) => text.Length > PrefixLength && text == Prefix(text[PrefixLength..]);

    private static string Prefix(string rest) =>
        Start + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(rest))) + End + rest;
}
