using System.CommandLine;
using System.Net;

namespace Gateway.Settings;

/// <summary>
/// One value that a user can set. The command line overrides the environment (<c>NASGATE_NFS_PORT</c>), which overrides the JSON file named
/// by <c>--config</c> (<c>"nfsPort"</c>), which overrides the default.
/// </summary>
internal sealed class Setting<T>
{
    private readonly string _name;
    private readonly string _expected;
    private readonly T _default;
    private readonly TryParse _tryParse;

    /// <param name="usage">The option's name without dashes and, unless it is a flag, its value's name: <c>nfs-port PORT</c>.</param>
    /// <param name="expected">The form of a valid value, for the one-line error: "a port from 1 to 65535".</param>
    /// <param name="defaultText">The default for the help. Numbers, choices and addresses need none.</param>
    public Setting(string usage, string description, string expected, T defaultValue, TryParse tryParse, string? defaultText = null)
    {
        var words = usage.Split(' ');
        _name = words[0];
        _expected = expected;
        _default = defaultValue;
        _tryParse = tryParse;
        defaultText ??= defaultValue is int or Enum or IPAddress ? $"{defaultValue}".ToLowerInvariant() : null;
        Option = new SettingOption(_name, words.ElementAtOrDefault(1) ?? "true|false", description, defaultText);
        if (typeof(T) == typeof(bool)) Option.Arity = ArgumentArity.ZeroOrOne;
    }

    public delegate bool TryParse(string text, out T value);

    public Option<string?> Option { get; }

    /// <exception cref="SettingException">The given value is not valid. The message is for the user.</exception>
    public T Read(ParseResult parse, SettingSources sources)
    {
        var (text, source) = FromCommandLine(parse) is { } given
            ? (given, "--" + _name)
            : sources.Find(_name);
        if (text is null) return _default;

        return _tryParse(text, out var value)
            ? value
            : throw new SettingException($"{source}: '{text}' is not {_expected}");
    }

    public bool IsSet(ParseResult parse, SettingSources sources) =>
        FromCommandLine(parse) is not null || sources.Find(_name).Text is not null;

    /// <summary>Whether the command line or the environment sets the value. Both override the configuration file.</summary>
    public bool IsGiven(ParseResult parse, SettingSources sources) =>
        FromCommandLine(parse) is not null || sources.FindInEnvironment(_name).Text is not null;

    // A flag can stand without a value.
    private string? FromCommandLine(ParseResult parse) =>
        parse.GetValue(Option) ?? (typeof(T) == typeof(bool) && parse.GetResult(Option) is { Implicit: false } ? "true" : null);
}

/// <summary>A setting from the user is invalid. The program prints the message as one line and exits with code 2.</summary>
internal sealed class SettingException(string message, ErrorCode code = ErrorCode.Invalid) : Exception(message)
{
    public ErrorCode Code => code;
}
