namespace Gateway.Settings;

/// <summary>What the program knows about the Debian package that it may be part of.</summary>
internal static class DebianPackage
{
    /// <summary>The settings of the unit <c>nasgate</c>.</summary>
    public const string ConfigurationFile = "/etc/nasgate/nasgate.json";

    /// <summary>The user of the units.</summary>
    public const string User = "nasgate";

    private const string Program = "/usr/lib/nasgate/nasgate";

    /// <summary>Whether root or the user of the units runs the program of the package. Other users have their own data.</summary>
    public static bool IsAdministered =>
        Environment.ProcessPath == Program && (Environment.IsPrivilegedProcess || Environment.UserName == User);
}
