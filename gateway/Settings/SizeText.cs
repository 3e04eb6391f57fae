namespace Gateway.Settings;

/// <summary>Sizes as people write them: <c>600M</c>, <c>1.5T</c>, <c>10 GiB</c>, <c>10gb</c>. Every unit is a power of 1024.</summary>
internal static class SizeText
{
    private const string Prefixes = "kmgtp";

    public static bool TryParse(string text, out long bytes)
    {
        bytes = 0;
        if (!NumberText.TrySplit(text, out var number, out var unit)) return false;
        if (unit is "" or "b" or "byte" or "bytes") return NumberText.TryScale(number, 1, out bytes);

        var power = Prefixes.IndexOf(unit[0], StringComparison.Ordinal) + 1;
        return power > 0 && unit[1..] is "" or "b" or "i" or "ib" && NumberText.TryScale(number, 1L << (10 * power), out bytes);
    }

    /// <summary>The error message for a text that is not a size.</summary>
    public static string MistakeIn(string text) => NumberText.IsAmbiguous(text)
        ? $"'{text}' is ambiguous: write thousands without a separator (1500G), and fractions with one or two digits (1.5G)"
        : $"'{text}' is not a size: write 500M, 50G or 1.5T";
}
