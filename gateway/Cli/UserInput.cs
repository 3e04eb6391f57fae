using System.Globalization;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli;

/// <summary>Reads what a person or a script enters about a user.</summary>
internal static class UserInput
{
    public static List<uint> ParseGroups(string? text)
    {
        var groups = new List<uint>();
        if (string.IsNullOrEmpty(text)) return groups;

        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (!uint.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var group))
                throw new SettingException($"--groups: '{part}' is not the number of a group");
            groups.Add(group);
        }

        return groups;
    }

    /// <exception cref="SettingException">There is no terminal or input to read from, or the two passwords differ.</exception>
    public static string ReadPassword(bool fromInput, bool isNew = true)
    {
        if (fromInput) return WrittenText.ReadLine(Console.In) ?? throw new SettingException("--password-stdin: standard input is empty");
        if (Console.IsInputRedirected)
            throw new SettingException("there is no terminal to ask for the password on: use --password-stdin");

        var password = AnsiConsole.Prompt(new TextPrompt<string>("Password:").Secret(null));
        if (!isNew) return password;

        var again = AnsiConsole.Prompt(new TextPrompt<string>("Again:").Secret(null));
        return password == again ? password : throw new SettingException("the two passwords differ");
    }
}
