using System.CommandLine;

namespace Gateway.Settings;

/// <summary>The command-line option of a <see cref="Setting{T}"/>. The help and settings.md are generated from it.</summary>
internal sealed class SettingOption : Option<string?>
{
    public SettingOption(string name, string valueName, string meaning, string? defaultText)
        : base("--" + name)
    {
        (HelpName, Meaning, DefaultText) = (valueName, meaning, defaultText);
        Description = defaultText is null ? meaning : $"{meaning} [default: {defaultText}]";
    }

    public string Meaning { get; }

    /// <summary>Null if the setting is off or empty by default.</summary>
    public string? DefaultText { get; }
}
