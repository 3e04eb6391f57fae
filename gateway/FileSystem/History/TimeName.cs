using System.Globalization;
using System.Text;

namespace Gateway.FileSystem.History;

/// <summary>The text forms of times, as users type them in paths and as they are listed. All are in UTC.</summary>
public static class TimeName
{
    /// <summary>Without colons, which Windows does not allow in names.</summary>
    private const string Listed = "yyyy-MM-dd'T'HH.mm.ss'Z'";

    /// <summary>As Windows names previous versions (MS-SMB2 2.2.1.1.1).</summary>
    private const string Token = "'@GMT-'yyyy.MM.dd-HH.mm.ss";

    private const int CharactersMax = 32;

    private static readonly string[] Formats =
    [
        Listed, "yyyy-MM-dd'T'HH:mm:ss'Z'", "yyyy-MM-dd'T'HH:mm'Z'", "yyyy-MM-dd'T'HH.mm'Z'", "yyyy-MM-dd", Token,
    ];

    public static string Format(long second) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString(Listed, CultureInfo.InvariantCulture);

    /// <summary>The name that Windows gives to previous versions.</summary>
    public static string FormatToken(long second) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString(Token, CultureInfo.InvariantCulture);

    /// <summary>False when the name is not a time.</summary>
    public static bool TryParse(ReadOnlySpan<byte> name, out long second)
    {
        second = 0;
        if (name.Length > CharactersMax) return false;

        // Case-insensitive lookups pass names in lower case.
        var text = Encoding.ASCII.GetString(name).ToUpperInvariant();
        var isTime = DateTimeOffset.TryParseExact(
            text, Formats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time);
        second = isTime ? time.ToUnixTimeSeconds() : 0;
        return isTime && second > 0;
    }
}
