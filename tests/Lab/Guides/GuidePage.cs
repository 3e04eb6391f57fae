using System.Text.RegularExpressions;

namespace Gateway.Lab.Guides;

/// <summary>The marked blocks of a page of the manual: the indented code that follows a line <c>&lt;!-- test: NAME --&gt;</c>.</summary>
internal sealed partial class GuidePage(string path)
{
    private readonly Dictionary<string, string> _blocks = Block()
        .Matches(File.ReadAllText(Path.Combine(LabRun.Repository, "docs", path)))
        .ToDictionary(match => match.Groups["name"].Value, match => Indent().Replace(match.Groups["code"].Value, "").TrimEnd() + "\n");

    private readonly HashSet<string> _used = [];

    /// <summary>Marked blocks that no test has asked for.</summary>
    public IEnumerable<string> Unused => _blocks.Keys.Except(_used).Select(name => $"{path}: {name}");

    public string this[string name]
    {
        get
        {
            _used.Add(name);
            return _blocks.GetValueOrDefault(name) ?? throw new InvalidOperationException($"{path} has no block '{name}'.");
        }
    }

    [GeneratedRegex(@"^<!-- test: (?<name>[a-z-]+) -->\n\n(?<code>(?: {4}.*\n|\n)+)", RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex("^ {4}", RegexOptions.Multiline)]
    private static partial Regex Indent();
}
