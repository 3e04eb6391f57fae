namespace Gateway.Cli.Calls;

/// <summary>Writes the words of commands that users paste into a shell.</summary>
internal static class ShellWord
{
    /// <summary>Quotes a text as one word.</summary>
    public static string Quote(string text) =>
        text.All(one => char.IsAsciiLetterOrDigit(one) || "/._-+,:@%".Contains(one))
            ? text
            : $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
