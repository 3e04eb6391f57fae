using System.Globalization;
using System.Text;
using Gateway.FileSystem.Past;
using Gateway.Settings;

namespace Gateway.Cli;

/// <summary>
/// Times of the past as people write them in commands: <c>2h</c> ago, <c>"2026-12-18 14:05"</c> by the clock of this machine, or as in
/// paths.
/// </summary>
internal static class PastTimeText
{
    private static readonly string[] LocalFormats = ["yyyy-MM-dd HH:mm", "yyyy-MM-dd HH:mm:ss"];

    /// <param name="second">Since 1970.</param>
    /// <returns>False if the text is no time, or one that has not been yet.</returns>
    public static bool TryParse(string text, TimeProvider clock, out long second)
    {
        var now = clock.GetUtcNow();
        var name = Encoding.UTF8.GetBytes(text);
        if (DurationText.TryParse(text, out var ago)) second = (now - ago).ToUnixTimeSeconds();
        else if (!TryParseLocal(text, clock.LocalTimeZone, out second) && !TimeName.TryParse(name, out second)) return false;
        return second > 0 && second <= now.ToUnixTimeSeconds();
    }

    /// <summary>In UTC, so that it is right on every machine.</summary>
    public static string Format(long second) =>
        DateTimeOffset.FromUnixTimeSeconds(second).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>A time as the API takes it. Any other text is the name of a snapshot.</summary>
    public static string ForApi(string text) => TryParse(text, TimeProvider.System, out var second) ? Format(second) : text;

    private static bool TryParseLocal(string text, TimeZoneInfo zone, out long second)
    {
        var isTime = DateTime.TryParseExact(text, LocalFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time);

        // Clocks that are set forward leave an hour out.
        isTime = isTime && !zone.IsInvalidTime(time);
        second = isTime ? new DateTimeOffset(time, zone.GetUtcOffset(time)).ToUnixTimeSeconds() : 0;
        return isTime;
    }
}
