using System.Text.RegularExpressions;

namespace Gateway.FileSystem.Claims;

/// <summary>The form of the names of claims and of their snapshots.</summary>
internal static partial class ClaimName
{
    [GeneratedRegex(@"^[a-z0-9][a-z0-9_-]{0,62}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form { get; }

    public static bool IsValid(string name) => Form.IsMatch(name);

    /// <exception cref="OperationException">The name is not valid.</exception>
    public static string Require(string name) => IsValid(name)
        ? name
        : throw OperationException.Invalid(
            $"'{name}' is not a valid name: use up to 63 of a-z, 0-9, '-' and '_', starting with a letter or digit");
}
