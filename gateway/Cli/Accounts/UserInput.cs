using Gateway.Cli.Calls;
using Gateway.Settings;
using Spectre.Console;

namespace Gateway.Cli.Accounts;

/// <summary>Reads a password or a one-time code from the terminal or from standard input.</summary>
internal static class UserInput
{
    /// <exception cref="SettingException">There is no terminal or input to read from, or the two passwords differ.</exception>
    public static string ReadPassword(StandardInput input, bool fromInput, bool isNew = true, string prompt = "Password:")
    {
        if (fromInput) return ReadFrom(input);
        if (Console.IsInputRedirected)
            throw new SettingException("cannot prompt for the password without a terminal: use --password-stdin");

        var password = input.Prompt(new TextPrompt<string>(prompt).Secret(null));
        if (!isNew) return password;

        var again = input.Prompt(new TextPrompt<string>("Repeat password:").Secret(null));
        return password == again ? password : throw new SettingException("the passwords do not match");
    }

    /// <summary>Without a terminal, the code is the next line of standard input.</summary>
    /// <exception cref="SettingException">There is no such line.</exception>
    public static string ReadCode(StandardInput input) => Console.IsInputRedirected
        ? WrittenText.ReadLine(input)?.Trim()
            ?? throw new SettingException("the code from your authenticator app must follow the password on standard input")
        : input.Prompt(new TextPrompt<string>("Code from your authenticator app:"));

    // A password may have spaces. But `echo secret | …` in cmd.exe adds one, and so does copying from a mail.
    private static string ReadFrom(TextReader input)
    {
        var password = WrittenText.ReadLine(input) ?? throw new SettingException("--password-stdin: standard input is empty");
        var end = password.TrimEnd() != password ? "ends" : password.TrimStart() != password ? "begins" : null;
        if (end is not null) Console.Error.WriteLine($"nasgate: the password {end} with a space, which is part of it");
        return password;
    }
}
