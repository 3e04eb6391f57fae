using System.CommandLine;
using System.CommandLine.Parsing;

namespace Gateway.Cli;

/// <summary>The common options that precede the last word of a command, as in a shell alias. The parser takes them only after it.</summary>
internal sealed class EarlyOptions
{
    private const string Json = "--json";

    private readonly Dictionary<string, List<string>> _taken = [];

    public static bool IsCommon(string word) => NameOf(word) is Json or "--data" or "--secret-file" or "--http-port" or "--config";

    /// <summary>Removes the common options that begin at a position, with their values.</summary>
    public void Take(List<string> words, int at)
    {
        while (at < words.Count && IsCommon(words[at]))
        {
            var (name, next) = (NameOf(words[at]), words.ElementAtOrDefault(at + 1));
            var count = name != words[at] || (name == Json && !bool.TryParse(next, out _)) ? 1 : 2;
            if (at + count > words.Count) return;

            _taken[name] = words.GetRange(at, count);
            words.RemoveRange(at, count);
        }
    }

    /// <summary>Inserts them again, except those that the rest repeats: a command that is pasted after an alias may do that.</summary>
    public void Insert(Command root, List<string> words, int at)
    {
        if (_taken.Count == 0) return;

        var later = root.Parse(words, CommandLine.Parsing).Tokens.Where(token => token.Type == TokenType.Option);
        var moved = _taken.ExceptBy(later.Select(token => token.Value), option => option.Key).SelectMany(option => option.Value).ToList();

        // Otherwise --json would take an argument named "true" or "false" as its value.
        if (moved is [.., Json] && bool.TryParse(words.ElementAtOrDefault(at), out _)) moved.Add(bool.TrueString);
        words.InsertRange(at, moved);
    }

    private static string NameOf(string word) => word.Split('=', ':')[0];
}
