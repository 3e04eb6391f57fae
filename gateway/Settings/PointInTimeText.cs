using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Gateway.FileSystem.History;

namespace Gateway.Settings;

/// <summary>
/// Points in time as people write them (values.md): <c>2h</c> ago, <c>yesterday</c>, <c>20:10</c>, <c>2026-12-18 14:05</c>,
/// RFC 3339, or as in paths.
/// </summary>
internal static partial class PointInTimeText
{
    private static readonly string[] DateFormats = ["yyyy-M-d", "yyyy/M/d", "d.M.yyyy"];

    /// <summary>For commands. A text without a zone is in the zone of the clock.</summary>
    /// <param name="second">Since 1970.</param>
    /// <returns>False if the text is not a time, or is one in the future.</returns>
    public static bool TryParse(string text, TimeProvider clock, out long second) =>
        Read(text, clock.GetUtcNow(), clock.LocalTimeZone, out second) is null;

    /// <summary>For the API, whose callers may be anywhere. A text without a zone is in UTC.</summary>
    /// <inheritdoc cref="TryParse"/>
    public static bool TryParseUtc(string text, TimeProvider clock, out long second) =>
        Read(text, clock.GetUtcNow(), TimeZoneInfo.Utc, out second) is null;

    /// <summary>The error message for a text that <see cref="TryParse"/> refuses; null for any other.</summary>
    public static string? MistakeIn(string text, TimeProvider clock) => Read(text, clock.GetUtcNow(), clock.LocalTimeZone, out _);

    /// <summary>In UTC, so that it is right on every machine.</summary>
    public static string Format(long second) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>The time of a point of a backup. It is rounded up, so that <c>--at</c> finds the point by it.</summary>
    public static string FormatPoint(DateTimeOffset time) => Format(time.ToUnixTimeSeconds() + 1);

    /// <returns>The mistake; null if there is none.</returns>
    private static string? Read(string text, DateTimeOffset now, TimeZoneInfo zone, out long second)
    {
        var words = text.Trim();
        if (!TryReadRelative(words, now, out second) && !TryReadMarked(words, out second))
        {
            if (DurationText.IsAmbiguous(words)) return DurationText.MistakeIn(text);
            if (ReadCalendar(words, now, zone, out second) is { } mistake) return $"'{text}' {mistake}";
        }

        return second <= 0 ? $"'{text}' is before 1970"
            : second > now.ToUnixTimeSeconds() ? $"'{text}' is in the future: that is {Format(second)}, and now it is {now.UtcDateTime:s}Z"
            : null;
    }

    private static bool TryReadRelative(string text, DateTimeOffset now, out long second)
    {
        var ago = TimeSpan.Zero;
        var isTime = text.Equals("now", StringComparison.OrdinalIgnoreCase)
            || DurationText.TryParse(text.EndsWith(" ago", StringComparison.OrdinalIgnoreCase) ? text[..^4] : text, out ago);
        second = (now - ago).ToUnixTimeSeconds();
        return isTime;
    }

    /// <summary>Windows' name of a previous version, or seconds since 1970 as date(1) takes them.</summary>
    private static bool TryReadMarked(string text, out long second)
    {
        second = 0;
        if (!text.StartsWith('@')) return false;
        if (!uint.TryParse(text.AsSpan(1), NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return TimeName.TryParse(Encoding.UTF8.GetBytes(text), out second);

        second = number;
        return true;
    }

    private static string? ReadCalendar(string text, DateTimeOffset now, TimeZoneInfo zone, out long second)
    {
        second = 0;
        var match = Form().Match(text);
        if (!match.Success) return "is not a time: write 2h (ago), yesterday, 14:05, \"2026-12-18 14:05\" or 2026-12-18T14:05:00Z";

        var offset = match.Groups["zone"].Success ? OffsetOf(match) : (TimeSpan?)null;
        var today = now.UtcDateTime.Add(offset ?? zone.GetUtcOffset(now)).Date;
        if (DayOf(match.Groups["day"].Value, today) is not { Year: >= 1970 and < 9999 } day) return "is not a date from 1970 on";

        var time = day + new TimeSpan(Number(match, "hour"), Number(match, "minute"), Number(match, "second"));
        if (offset is null && match.Groups["hour"].Success)
        {
            if (zone.IsInvalidTime(time)) return "does not exist, because the clocks were set forward";
            if (zone.IsAmbiguousTime(time)) return "occurred twice, because the clocks were set back: add the offset, such as +01:00";
        }

        second = (time - (offset ?? zone.GetUtcOffset(time)) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerSecond;
        return null;
    }

    private static DateTime? DayOf(string text, DateTime today) => text.ToLowerInvariant() switch
    {
        "" or "today" => today,
        "yesterday" => today.AddDays(-1),
        _ => DateTime.TryParseExact(text, DateFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day) ? day : null,
    };

    private static TimeSpan OffsetOf(Match match) =>
        new TimeSpan(Number(match, "hours"), Number(match, "minutes"), 0) * (match.Groups["sign"].Value == "-" ? -1 : 1);

    private static int Number(Match match, string name) =>
        match.Groups[name].Success ? int.Parse(match.Groups[name].ValueSpan, CultureInfo.InvariantCulture) : 0;

    // Dots in the time of day need a day before them: 18.12 alone is more likely a date.
    [GeneratedRegex(
        """
        ^(?=.)(?<day>today|yesterday|[0-9]{4}[-/][0-9]{1,2}[-/][0-9]{1,2}|[0-9]{1,2}\.[0-9]{1,2}\.[0-9]{4})?
        ((?(day)(T|_|,?\s+))(?<hour>[01]?[0-9]|2[0-3])(?(day)[:.]|:)(?<minute>[0-5][0-9])([:.](?<second>[0-5][0-9])([.,][0-9]+)?)?)?
        ((?<=.)\s*(?<zone>Z|UTC|GMT|(?(hour)(?<sign>[+-])(?<hours>0[0-9]|1[0-4])(:?(?<minutes>[0-5][0-9]))?|(?!))))?\z
        """,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Form();
}
