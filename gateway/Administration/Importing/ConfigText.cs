using System.Text;

namespace Gateway.Administration.Importing;

/// <summary>The lines of a configuration file, with those joined that end in a backslash.</summary>
internal static class ConfigText
{
    public const int LettersMax = 1 << 20;

    /// <param name="comments">The characters that begin a line of comment. Such a line is never continued.</param>
    /// <exception cref="OperationException">It is too long, or not text.</exception>
    public static IEnumerable<(int Number, string Text)> Read(string text, string file, string comments)
    {
        if (text.Length > LettersMax) throw OperationException.Invalid($"{file} has more than {LettersMax >> 20} MiB");
        if (text.Contains('\0', StringComparison.Ordinal)) throw OperationException.Invalid($"{file} is not text in UTF-8");

        var (joined, first) = (new StringBuilder(), 0);
        foreach (var (index, raw) in text.TrimStart('\uFEFF').Split(["\r\n", "\n", "\r"], StringSplitOptions.None).Append("").Index())
        {
            var line = raw.Trim();
            if (joined.Length == 0 && (line.Length == 0 || comments.Contains(line[0], StringComparison.Ordinal))) continue;
            if (joined.Length == 0) first = index + 1;

            joined.Append(line.EndsWith('\\') ? line[..^1] + " " : line);
            if (line.EndsWith('\\')) continue;

            yield return (first, joined.ToString().Trim());
            joined.Clear();
        }
    }

    /// <summary>True if it had bytes that are not UTF-8. They do no harm in a comment.</summary>
    public static bool IsDamaged(string text) => text.Contains('\uFFFD', StringComparison.Ordinal);

    /// <summary>Splits at separators that are not within double quotes, and removes those quotes.</summary>
    public static List<string> SplitWords(string text, string separators)
    {
        var (words, word, isQuoted) = (new List<string>(), new StringBuilder(), false);
        foreach (var letter in text)
        {
            if (letter == '"') isQuoted = !isQuoted;
            else if (isQuoted || !separators.Contains(letter, StringComparison.Ordinal)) word.Append(letter);
            else EndWord();
        }

        EndWord();
        return words;

        void EndWord()
        {
            if (word.Length > 0) words.Add(word.ToString());
            word.Clear();
        }
    }
}
