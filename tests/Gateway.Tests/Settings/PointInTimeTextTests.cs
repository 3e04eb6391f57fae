using Gateway.Settings;

namespace Gateway.Tests.Settings;

/// <summary>The clock shows 2026-12-26 23:30 UTC, which is 00:30 of the next day in its zone.</summary>
public sealed class PointInTimeTextTests
{
    private readonly Clock _clock = new();

    [TestCase("now", 0)]
    [TestCase("90s", 90)]
    [TestCase("5min", 300)]
    [TestCase("2h", 7200)]
    [TestCase("2 hours ago", 7200)]
    [TestCase("1w", 604_800)]
    public void A_duration_is_that_long_ago(string text, int seconds) =>
        Assert.That(Parse(text), Is.EqualTo(PointInTimeText.Format(_clock.GetUtcNow().ToUnixTimeSeconds() - seconds)));

    [TestCase("2020-12-18T14:05:07Z")]
    [TestCase("2020-12-18T14.05.07Z")]
    [TestCase("2020-12-18 14:05:07Z")]
    [TestCase("2020-12-18t14:05:07.999z")]
    [TestCase("2020-12-18 14:05:07 UTC")]
    [TestCase("2020-12-18T16:05:07+02:00")]
    [TestCase("2020-12-18 08:35:07.123456789 -0530")]
    [TestCase("2020-12-18 15:05:07")]
    [TestCase(" 2020-12-18T15:05:07 ")]
    [TestCase("2020/12/18 15:05:07")]
    [TestCase("18.12.2020, 15:05:07")]
    [TestCase("@GMT-2020.12.18-14.05.07")]
    [TestCase("@1608300307")]
    public void One_moment_has_many_spellings(string text) => Assert.That(Parse(text), Is.EqualTo("2020-12-18T14:05:07Z"));

    [TestCase("2026-12-27", "2026-12-26T23:00:00Z")]
    [TestCase("2026-12-27 00:00", "2026-12-26T23:00:00Z")]
    [TestCase("2026-07-01", "2026-06-30T22:00:00Z")]
    [TestCase("today", "2026-12-26T23:00:00Z")]
    [TestCase("0:10", "2026-12-26T23:10:00Z")]
    [TestCase("20:10Z", "2026-12-26T20:10:00Z")]
    [TestCase("Yesterday", "2026-12-25T23:00:00Z")]
    [TestCase("yesterday 20:10", "2026-12-26T19:10:00Z")]
    [TestCase("2026-10-25 02:30+02:00", "2026-10-25T00:30:00Z")]
    public void Without_a_zone_days_and_times_are_those_of_this_machine(string text, string time) => Assert.That(Parse(text), Is.EqualTo(time));

    [TestCase("2026-12-26", "2026-12-26T00:00:00Z")]
    [TestCase("20:10", "2026-12-26T20:10:00Z")]
    public void For_the_API_they_are_in_UTC(string text, string time)
    {
        Assert.That(PointInTimeText.TryParseUtc(text, _clock, out var second));
        Assert.That(PointInTimeText.Format(second), Is.EqualTo(time));
    }

    [TestCase("", "is not a time: write")]
    [TestCase("Z", "is not a time: write")]
    [TestCase("0h", "is not a time: write")]
    [TestCase("-2h", "is not a time: write")]
    [TestCase("18.12", "is not a time: write")]
    [TestCase("24:00", "is not a time: write")]
    [TestCase("01/02/2026", "is not a time: write")]
    [TestCase("2020-12-18-05", "is not a time: write")]
    [TestCase("99999999d", "is not a time: write")]
    [TestCase("3M", "min for minutes, or mo for months")]
    [TestCase("2020-13-18", "is not a date")]
    [TestCase("9999-12-31 23:59-14:00", "is not a date")]
    [TestCase("90y", "before 1970")]
    [TestCase("2099-01-01", "in the future")]
    [TestCase("20:10", "in the future: that is 2026-12-27T19:10:00Z")]
    [TestCase("2026-03-29 02:30", "set forward")]
    [TestCase("2026-10-25 02:30", "occurred twice")]
    public void Anything_else_is_refused_with_its_reason(string text, string says)
    {
        Assert.That(Parse(text), Is.Null);
        Assert.That(PointInTimeText.MistakeIn(text, _clock), Does.Contain(says));
    }

    [TestCase("/plain-path_1.txt", "/plain-path_1.txt")]
    [TestCase("/two words", "'/two words'")]
    [TestCase("/it's;rm", "'/it'\\''s;rm'")]
    public void A_path_is_one_word_of_a_shell(string path, string quoted) => Assert.That(ShellWord.Quote(path), Is.EqualTo(quoted));

    private string? Parse(string text) => PointInTimeText.TryParse(text, _clock, out var second) ? PointInTimeText.Format(second) : null;

    /// <summary>With the rules of Central Europe, which a machine without time zone files lacks.</summary>
    private sealed class Clock : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone { get; } = TimeZoneInfo.CreateCustomTimeZone(
            "CET", TimeSpan.FromHours(1), "CET", "CET", "CEST",
            [TimeZoneInfo.AdjustmentRule.CreateAdjustmentRule(new(2000, 1, 1), new(2100, 1, 1), TimeSpan.FromHours(1), LastSunday(3, 2), LastSunday(10, 3))]);

        public override DateTimeOffset GetUtcNow() => new(2026, 12, 26, 23, 30, 0, TimeSpan.Zero);

        private static TimeZoneInfo.TransitionTime LastSunday(int month, int hour) =>
            TimeZoneInfo.TransitionTime.CreateFloatingDateRule(new DateTime(1, 1, 1, hour, 0, 0), month, 5, DayOfWeek.Sunday);
    }
}
