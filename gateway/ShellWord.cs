using System.Text;

namespace Gateway;

/// <summary>Writes the words of commands that users paste into a shell. They pass <see cref="PlainText"/> unchanged.</summary>
internal static class ShellWord
{
    /// <summary>Quotes a text as one word.</summary>
    public static string Quote(string text) =>
        text.Length > 0 && text.All(one => char.IsAsciiLetterOrDigit(one) || "/._-+,:@%".Contains(one)) ? text
        : text.All(PlainText.IsPlain) ? $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'"
        : $"$'{string.Concat(text.Select(Escape))}'";

    // Bytes mean the same in every locale. Octal ones have a fixed length in all shells, so a digit may follow.
    private static string Escape(char letter) => letter is '\\' or '\'' ? $"\\{letter}"
        : PlainText.IsPlain(letter) ? $"{letter}"
        : string.Concat(Encoding.UTF8.GetBytes([letter]).Select(one => $"\\{one >> 6}{(one >> 3) & 7}{one & 7}"));
}
