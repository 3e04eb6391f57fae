using System.Globalization;
using System.Text.RegularExpressions;

namespace Gateway.Settings;

/// <summary>
/// Durations as people write them: <c>30m</c>, <c>1.5h</c>, <c>1h30m</c>, <c>30 days</c>, <c>4w</c>. A month has 30 days, and a year 365.
/// </summary>
internal static partial class DurationText
{
    private const long Day = TimeSpan.SecondsPerDay;
    private const long SecondsMax = 36_500 * Day;

    private static readonly Dictionary<string, long> Units = new (string Names, long Seconds)[]
    {
        ("s sec secs second seconds", 1), ("m min mins minute minutes", 60), ("h hr hrs hour hours", 3600), ("d day days", Day),
        ("w wk wks week weeks", 7 * Day), ("mo mon month months", 30 * Day), ("y yr yrs year years", 365 * Day),
    }.SelectMany(unit => unit.Names.Split(' '), (unit, name) => (name, unit.Seconds)).ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Reads a duration of a second or more, rounded to whole seconds.</summary>
    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = default;
        var (parts, seconds) = (Form().Match(text.Trim()), 0m);
        foreach (var (digits, unit) in parts.Groups["number"].Captures.Zip(parts.Groups["unit"].Captures))
        {
            if (SecondsOf(unit.Value) is not { } one) return false;
            seconds += one * decimal.Parse(digits.Value.Replace(',', '.'), CultureInfo.InvariantCulture);
        }

        if (seconds is < 1 or > SecondsMax) return false;
        duration = TimeSpan.FromSeconds((long)decimal.Round(seconds));
        return true;
    }

    /// <summary>For a value that is counted in one unit, such as days: reads a plain number, or a duration of whole units.</summary>
    public static bool TryParseWhole(string text, TimeSpan unit, out long count)
    {
        if (long.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out count)) return true;
        if (!TryParse(text, out var duration) || duration.Ticks % unit.Ticks != 0) return false;

        count = duration.Ticks / unit.Ticks;
        return true;
    }

    /// <summary>The error message for a text that is not a duration.</summary>
    public static string MistakeIn(string text) => IsAmbiguous(text)
        ? $"'{text}' is ambiguous: write min for minutes, or mo for months"
        : $"'{text}' is not a duration: write a number and a unit, such as 30min, 12h, 7d, 4w or 1y";

    /// <summary>The error message for a text that <see cref="TryParseWhole"/> refuses.</summary>
    public static string MistakeInWhole(string text, string units) =>
        TryParse(text, out _) ? $"'{text}' is not a whole number of {units}" : MistakeIn(text);

    /// <summary>M means months to some programs, and minutes to others.</summary>
    public static bool IsAmbiguous(string text) => Form().Match(text.Trim()).Groups["unit"].Captures.Any(unit => unit.Value == "M");

    /// <summary>Uses the largest unit that gives a whole number.</summary>
    public static string Format(TimeSpan duration)
    {
        if (duration.Ticks % TimeSpan.TicksPerDay == 0) return Count(duration.TotalDays, "day");
        if (duration.Ticks % TimeSpan.TicksPerHour == 0) return Count(duration.TotalHours, "hour");
        return duration.Ticks % TimeSpan.TicksPerMinute == 0
            ? Count(duration.TotalMinutes, "minute")
            : Count(duration.TotalSeconds, "second");
    }

    private static string Count(double count, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:0} {unit}{(count == 1 ? "" : "s")}");

    private static long? SecondsOf(string unit) => unit == "M" ? null : Units.TryGetValue(unit, out var seconds) ? seconds : null;

    // A fraction has at most two digits, because 1,000 could be a thousand.
    [GeneratedRegex(@"^((?<number>[0-9]{1,10}([.,][0-9]{1,2})?)\s*(?<unit>[A-Za-z]+)\s*){1,7}\z")]
    private static partial Regex Form();
}
