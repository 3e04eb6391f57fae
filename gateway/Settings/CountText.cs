using System.Globalization;

namespace Gateway.Settings;

/// <summary>Counts as people write them: <c>50000</c>, <c>50,000</c>, <c>50k</c>, <c>1.5M</c>. Every unit is a power of 1000.</summary>
internal static class CountText
{
    public static bool TryParse(string text, out long count)
    {
        count = 0;
        if (!NumberText.TrySplit(text, out var number, out var unit)) return false;

        long? factor = unit switch
        {
            "" => 1,
            "k" => 1_000,
            "m" => 1_000_000,
            "g" => 1_000_000_000,
            _ => null,
        };
        return factor is not null && NumberText.TryScale(number, factor.Value, out count);
    }

    /// <summary>With a noun whose plural ends in s: <c>1 file</c>, <c>8,412 files</c>.</summary>
    public static string Format(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>The error message for a text that is not a count.</summary>
    public static string MistakeIn(string text) => $"'{text}' is not a count: write 5000, 50k or 1.5M";
}
