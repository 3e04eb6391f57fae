using System.Text.RegularExpressions;

namespace Gateway.Lab.Guides;

/// <summary>The blocks of a page in <c>docs/operate</c> that have <c>nasgate</c> commands, without their output.</summary>
internal sealed partial class OperatePage(string name)
{
    /// <summary>Those that no test has asked for.</summary>
    public List<string> Unused { get; } =
    [
        .. Block().Matches(File.ReadAllText(Path.Combine(LabRun.Repository, "docs/operate", $"{name}.md")))
            .Select(block => string.Concat(Command().Matches(block.Value).Select(line => $"{line.Groups[1]}\n")))
            .Where(commands => commands.Length > 0),
    ];

    /// <summary>The first unused block that contains the words, with pairs of a text and its replacement.</summary>
    public string Take(string words, params string[] replacements)
    {
        var block = Unused.Find(one => one.Contains(words, StringComparison.Ordinal)) ?? throw new InvalidOperationException($"{name} has no '{words}'.");
        Unused.Remove(block);
        return replacements.Chunk(2).Aggregate(block, (text, pair) => text.Replace(pair[0], pair[1], StringComparison.Ordinal));
    }

    public void LeaveOut(params string[] blocks) => Array.ForEach(blocks, words => Take(words));

    [GeneratedRegex(@"(?<=\n\n)(?: {4}.*\n)+")]
    private static partial Regex Block();

    [GeneratedRegex(@"^ +(?:\$ )?((?:sudo|nasgate) .*)", RegexOptions.Multiline)]
    private static partial Regex Command();
}
