using System.Globalization;
using Gateway.FileSystem;
using Gateway.Identity.Users;
using Gateway.Settings;

namespace Gateway.Cli.Accounts;

/// <summary>Reads groups that are given by name or by number.</summary>
internal static class GroupInput
{
    /// <summary>Splits at commas. An empty text means no groups.</summary>
    public static string[] Split(string text)
    {
        var parts = text.Length == 0 ? [] : text.Split(',', StringSplitOptions.TrimEntries);
        return parts.Contains("") ? throw new SettingException($"--groups: '{text}' has an empty group name") : parts;
    }

    /// <summary>The name of a group is never a number.</summary>
    public static bool IsNumber(string text) => text.All(char.IsAsciiDigit);

    /// <exception cref="SettingException">The group does not exist.</exception>
    public static uint GidOf(string text, IReadOnlyDictionary<string, uint> named)
    {
        if (IsNumber(text))
        {
            return uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var gid)
                ? gid
                : throw new SettingException($"'{text}' is not a valid gid");
        }

        try
        {
            if (GroupName.Find(named, text) is { } name) return named[name];
        }
        catch (UserException error)
        {
            throw new SettingException(error.Message);
        }

        var advice = text is "users" or "default" ? $"for the default group, specify its number, {TeamGroup.Gid}"
            : Misspelling.Nearest(text, named.Keys) is { } near ? $"did you mean '{near}'?"
            : "create it with nasgate group add";
        throw new SettingException($"group '{UserName.ForLog(text)}' does not exist; {advice}", ErrorCode.NotFound);
    }
}
