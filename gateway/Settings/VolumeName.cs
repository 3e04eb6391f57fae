using System.Text.RegularExpressions;

namespace Gateway.Settings;

/// <summary>The form of a volume's name. It becomes a directory on the nodes, the path of an export, and a share.</summary>
internal static partial class VolumeName
{
    /// <summary>Why the name is invalid; null if it is valid.</summary>
    public static string? Problem(string name) =>
        Form.IsMatch(name) ? null : $"'{name}' is not a valid volume name: use up to 32 of a-z, 0-9, '-' and '_', starting with a letter";

    [GeneratedRegex(@"^[a-z][a-z0-9_-]{0,31}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form { get; }
}
