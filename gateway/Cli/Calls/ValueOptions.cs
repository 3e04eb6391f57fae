using System.CommandLine;
using System.CommandLine.Parsing;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Cli.Calls;

/// <summary>Creates options whose values have several spellings (values.md). The value of an absent one is null.</summary>
internal static class ValueOptions
{
    public static Option<int?> Count(string name, string description) => Make<int?>(name, description, "COUNT", (text, result) =>
        CountText.TryParse(text, out var count) ? int.CreateSaturating(count) : Refuse<int?>(result, CountText.MistakeIn(text)));

    public static Option<long?> Size(string name, string description) => Make<long?>(name, description, "SIZE", (text, result) =>
        SizeText.TryParse(text, out var bytes) ? bytes : Refuse<long?>(result, SizeText.MistakeIn(text)));

    public static Option<TimeSpan?> Duration(string name, string description) =>
        Make<TimeSpan?>(name, description, "DURATION", (text, result) =>
            DurationText.TryParse(text, out var duration) ? duration : Refuse<TimeSpan?>(result, DurationText.MistakeIn(text)));

    /// <summary>A duration that 0 switches off.</summary>
    public static Option<TimeSpan?> DurationOrZero(string name, string description) =>
        Make<TimeSpan?>(name, description, "DURATION", (text, result) => text == "0" ? TimeSpan.Zero
            : DurationText.TryParse(text, out var duration) ? duration
            : Refuse<TimeSpan?>(result, DurationText.MistakeIn(text)));

    /// <summary>An option that is named after its unit, such as <c>--days</c>. It takes a number or a duration.</summary>
    public static Option<int> Whole(string name, string description, TimeSpan unit, int usual)
    {
        var option = Make(name, description, "COUNT|DURATION", (text, result) => DurationText.TryParseWhole(text, unit, out var count)
            ? int.CreateSaturating(count)
            : Refuse<int>(result, DurationText.MistakeInWhole(text, name.TrimStart('-'))));
        option.DefaultValueFactory = _ => usual;
        return option;
    }

    /// <summary>An option for a point in time, in seconds since 1970.</summary>
    public static Option<long?> Time(string name, string description) => Make<long?>(name, description, "TIME", (text, result) =>
        PointInTimeText.TryParse(text, TimeProvider.System, out var second)
            ? second
            : Refuse<long?>(result, PointInTimeText.MistakeIn(text, TimeProvider.System)));

    public static Option<Role?> Role(string description) => Make<Role?>("--role", description, "ROLE", (text, result) =>
        text.Equals("admin", StringComparison.OrdinalIgnoreCase) ? Identity.Users.Role.Administrator

        // The runtime would add up "viewer,operator" to an administrator.
        : !text.Contains(',') && Enum.TryParse<Role>(text, ignoreCase: true, out var role) && Enum.IsDefined(role) ? role
        : Refuse<Role?>(result, $"'{text}' is not {ValueForm.Of(typeof(Role))}"));

    private static Option<T> Make<T>(string name, string description, string value, Func<string, ArgumentResult, T?> parse) =>
        new(name) { Description = description, HelpName = value, CustomParser = result => parse(result.Tokens[0].Value, result) };

    private static T? Refuse<T>(ArgumentResult result, string? mistake)
    {
        result.AddError($"{(result.Parent as OptionResult)?.Option.Name}: {mistake}");
        return default;
    }
}
