using System.Globalization;

namespace Gateway.Settings;

/// <summary>Sizes as people write them: <c>600M</c>, <c>2G</c> or <c>2GiB</c>. A unit is a power of 1024.</summary>
internal static class SizeText
{
    private const string Units = "KMGT";

    public static bool TryParse(string text, out long bytes)
    {
        bytes = 0;
        var digits = text.AsSpan().TrimEnd("iB");
        var power = digits.IsEmpty ? 0 : Units.IndexOf(char.ToUpperInvariant(digits[^1])) + 1;
        if (power > 0) digits = digits[..^1];
        if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)) return false;
        if (number > long.MaxValue >> (10 * power)) return false;

        bytes = number << (10 * power);
        return true;
    }
}
