using System.CommandLine.Parsing;
using System.Text.RegularExpressions;

namespace Gateway.Tests.Manual;

/// <summary>Finds the <c>nasgate</c> commands in a Markdown page.</summary>
internal static partial class ManualCommands
{
    /// <summary>The arguments of each command. One in running text, or with an ellipsis, need not be complete.</summary>
    public static IEnumerable<(string[] Arguments, bool IsComplete)> In(string markdown)
    {
        var isFenced = false;
        foreach (var line in markdown.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
        {
            if (line.StartsWith("```", StringComparison.Ordinal)) isFenced = !isFenced;
            var isBlock = isFenced || line.StartsWith("    ", StringComparison.Ordinal);
            var pieces = isBlock ? [line] : Span().Matches(line).Select(span => span.Groups[1].Value.Replace(@"\|", "|", StringComparison.Ordinal));
            foreach (var text in pieces.SelectMany(piece => Command().Matches(piece)).Select(command => command.Groups["arguments"].Value))
            {
                var words = CommandLineParser.SplitCommandLine(text.Replace("''", "EMPTY", StringComparison.Ordinal).Replace('\'', '"'))
                    .Select(word => word.Trim('[', ']')).Where(word => word != "…").ToArray();

                // A variable of the shell in place of the command can only be checked by running it.
                if (words is [] or [['$', ..], ..]) continue;
                foreach (var arguments in Expand(words)) yield return (arguments, isBlock && !text.Contains('…', StringComparison.Ordinal));
            }
        }
    }

    // "history on|off" stands for two commands.
    private static IEnumerable<string[]> Expand(string[] words) => words is [var first, .. var rest]
        ? from choice in first.Split('|') from others in Expand(rest) select (string[])[choice, .. others]
        : [[]];

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Span();

    // The name where a shell expects a command, up to a comment, a redirection or the next command.
    [GeneratedRegex(
        """
        (?<= ^\s* | (?: \$ | \| | && | ; | \bsudo | \bdo | \s-- | \bUndo: | compose\ exec\ .* ) \s+ | \$\( )
        (?: \./ )? nasgate \s
        (?<arguments> (?: '[^']*' | "[^"]*" | (?! \s[\#<>|&] | [;)] ) . )* )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Command();
}
