namespace Gateway.Settings;

/// <summary>Finds the name that the user probably meant.</summary>
internal static class Misspelling
{
    private const int LettersMax = 64;

    /// <summary>The name that is the fewest edits away, or the only one that begins with the word. Null if none is near.</summary>
    public static string? Nearest(string word, IEnumerable<string> names)
    {
        var typed = Letters(word);
        if (typed.Length is 0 or > LettersMax) return null;

        // The first letter is rarely the wrong one: "loin" means "login", not "join".
        var all = names.Select(name => (Name: name, Edits: Distance(typed, Letters(name))))
            .OrderBy(one => one.Edits).ThenBy(one => !Letters(one.Name).StartsWith(typed[0])).ToList();
        if (all is [var best, ..] && best.Edits <= (typed.Length + 1) / 3) return best.Name;
        return all.FindAll(one => Letters(one.Name).StartsWith(typed, StringComparison.Ordinal)) is [var only] ? only.Name : null;
    }

    /// <summary>True if the word is at most one edit away from the name, apart from case and punctuation.</summary>
    public static bool IsSlip(string word, string name) =>
        Letters(word) is { Length: > 2 and <= LettersMax } typed && Distance(typed, Letters(name)) <= 1;

    private static string Letters(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    /// <summary>Damerau-Levenshtein: an edit inserts, deletes or replaces a letter, or swaps it with its neighbour.</summary>
    private static int Distance(string a, string b)
    {
        var edits = new int[a.Length + 1, b.Length + 1];
        for (var i = 0; i <= a.Length; i++)
        {
            for (var j = 0; j <= b.Length; j++)
            {
                edits[i, j] = i == 0 || j == 0
                    ? i + j
                    : Math.Min(Math.Min(edits[i - 1, j], edits[i, j - 1]) + 1, edits[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                    edits[i, j] = Math.Min(edits[i, j], edits[i - 2, j - 2] + 1);
            }
        }

        return edits[a.Length, b.Length];
    }
}
